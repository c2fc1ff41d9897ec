using System.Runtime.InteropServices;
using Confluent.Kafka;

[assembly: DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]

namespace ClusterLog.Kafka.Tests.Shares;

/// <summary>The functions of librdkafka that <see cref="ShareConsumer"/> calls.</summary>
internal static partial class Rdkafka
{
    private const string Name = "librdkafka";

    // The default Linux build needs a libsasl2 that Debian lacks. Confluent.Kafka falls back in the same order.
    private static readonly string[] Builds = [Name, "centos8-librdkafka", "alpine-librdkafka"];

    static Rdkafka() => NativeLibrary.SetDllImportResolver(typeof(Rdkafka).Assembly, static (name, assembly, paths) =>
        name != Name ? 0 : Builds
            .Select(build => NativeLibrary.TryLoad(build, assembly, paths, out var handle) ? handle : 0)
            .FirstOrDefault(static handle => handle != 0));

    [LibraryImport(Name, EntryPoint = "rd_kafka_conf_new")]
    public static partial nint NewConfig();

    [LibraryImport(Name, EntryPoint = "rd_kafka_conf_destroy")]
    public static partial void DestroyConfig(nint config);

    [LibraryImport(Name, EntryPoint = "rd_kafka_conf_set", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Set(nint config, string name, string value, [Out] byte[] error, nint bytes);

    [LibraryImport(Name, EntryPoint = "rd_kafka_topic_partition_list_new")]
    public static partial nint NewList(int capacity);

    [LibraryImport(Name, EntryPoint = "rd_kafka_topic_partition_list_add", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint AddToList(nint list, string topic, int partition);

    [LibraryImport(Name, EntryPoint = "rd_kafka_topic_partition_list_destroy")]
    public static partial void DestroyList(nint list);

    [LibraryImport(Name, EntryPoint = "rd_kafka_share_consumer_new")]
    public static partial nint NewConsumer(nint config, [Out] byte[] error, nint bytes);

    [LibraryImport(Name, EntryPoint = "rd_kafka_share_subscribe")]
    public static partial ErrorCode Subscribe(nint consumer, nint list);

    [LibraryImport(Name, EntryPoint = "rd_kafka_share_poll")]
    public static partial nint Poll(nint consumer, int timeoutMs, out nint messages);

    [LibraryImport(Name, EntryPoint = "rd_kafka_share_acknowledge_offset", StringMarshalling = StringMarshalling.Utf8)]
    public static partial ErrorCode Acknowledge(
        nint consumer, string topic, int partition, long offset, ShareVerdict verdict);

    [LibraryImport(Name, EntryPoint = "rd_kafka_share_commit_sync")]
    public static partial nint Commit(nint consumer, int timeoutMs, out nint list);

    [LibraryImport(Name, EntryPoint = "rd_kafka_share_consumer_close")]
    public static partial nint Close(nint consumer);

    [LibraryImport(Name, EntryPoint = "rd_kafka_share_destroy")]
    public static partial nint Destroy(nint consumer);

    [LibraryImport(Name, EntryPoint = "rd_kafka_messages_count")]
    public static partial nint CountMessages(nint messages);

    [LibraryImport(Name, EntryPoint = "rd_kafka_messages_get")]
    public static partial nint GetMessage(nint messages, nint index);

    [LibraryImport(Name, EntryPoint = "rd_kafka_messages_destroy")]
    public static partial void DestroyMessages(nint messages);

    [LibraryImport(Name, EntryPoint = "rd_kafka_message_delivery_count")]
    public static partial short DeliveryCount(nint message);

    [LibraryImport(Name, EntryPoint = "rd_kafka_topic_name")]
    public static partial nint NameOfTopic(nint topic);

    [LibraryImport(Name, EntryPoint = "rd_kafka_error_code")]
    public static partial ErrorCode CodeOfError(nint error);

    [LibraryImport(Name, EntryPoint = "rd_kafka_error_string")]
    public static partial nint TextOfError(nint error);

    [LibraryImport(Name, EntryPoint = "rd_kafka_error_destroy")]
    public static partial void DestroyError(nint error);
}
