using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Topic settings in metadata commands and snapshots. See <see cref="TopicDescriptors.Table"/>.</summary>
internal static class TopicConfigCodec
{
    public static void Write(ref WireWriter writer, TopicConfig config) =>
        TopicDescriptors.Table.Codec.Write(ref writer, config);

    public static ReadOnlyMemory<byte> Encode(TopicConfig config)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        Write(ref writer, config);
        writer.Flush();
        return output.WrittenMemory;
    }

    public static TopicConfig Read(ref WireReader reader) => TopicDescriptors.Table.Codec.Read(ref reader);

    public static void Write(ref WireWriter writer, TopicConfigChange change) =>
        TopicDescriptors.Table.Codec.Write(ref writer, change);

    public static TopicConfigChange ReadChange(ref WireReader reader) =>
        TopicDescriptors.Table.Codec.ReadChange<TopicConfigChange>(ref reader);
}
