using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ClusterLog.Client.Serializing;
using MessagePack;

namespace ClusterLog.Client;

/// <summary>Serializers for bytes, text, JSON and MessagePack. Thread safe.</summary>
public static class Serializers
{
    internal const string NeedsReflection =
        "JSON serialization without source generation needs reflection. "
        + "Pass a JsonTypeInfo from a JsonSerializerContext.";

    private const string MessagePackNeedsReflection = "MessagePack generates formatters at run time by reflection.";

    /// <summary>A pass-through serializer for byte arrays. Deserializing copies the bytes.</summary>
    public static ISerializer<byte[]> Bytes { get; } = new BytesSerializer();

    /// <summary>
    /// A pass-through serializer that does not copy when deserializing. It returns the record's own memory, which can
    /// share a buffer of up to 64 KiB with neighboring records.
    /// </summary>
    public static ISerializer<ReadOnlyMemory<byte>> Memory { get; } = new MemorySerializer();

    /// <summary>A serializer for UTF-8 text. Invalid sequences are decoded as U+FFFD.</summary>
    public static ISerializer<string> Text { get; } = new KeyStableSerializer<string>(
        new TextSerializer(Encoding.UTF8), static () => new TextSerializer(TextSerializer.Strict));

    /// <summary>
    /// Returns a serializer with the bytes of Kafka's own, so that a key gets the same partition from both clients:
    /// big-endian for short, int, long, float and double, and text for a GUID, as Java's UUIDSerializer writes it.
    /// </summary>
    /// <exception cref="NotSupportedException">The type is none of those, a string or a byte array.</exception>
    public static ISerializer<T> Kafka<T>() => KafkaSerializers.Of<T>();

    /// <summary>
    /// Creates a JSON serializer from source-generated metadata: <c>Serializers.Json(MyContext.Default.Order)</c>.
    /// </summary>
    public static ISerializer<T> Json<T>(JsonTypeInfo<T> type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return JsonContracts.Create(type);
    }

    /// <summary>Creates a JSON serializer that uses reflection.</summary>
    /// <param name="options">
    /// The JSON options; null for <see cref="JsonSerializerOptions.Web"/>, which writes camel-case names and reads
    /// names case-insensitively.
    /// </param>
    [RequiresUnreferencedCode(NeedsReflection)]
    [RequiresDynamicCode(NeedsReflection)]
    public static ISerializer<T> Json<T>(JsonSerializerOptions? options = null) => LosslessJson.Of(options).Create<T>();

    /// <summary>
    /// Creates a MessagePack serializer that is safe for untrusted data. A plain class or record is written as a map by
    /// member name; a type with MessagePack attributes follows them. Private members are included only for types that
    /// are not public. Invalid input throws <see cref="MessagePackSerializationException"/>.
    /// </summary>
    [RequiresUnreferencedCode(MessagePackNeedsReflection)]
    [RequiresDynamicCode(MessagePackNeedsReflection)]
    public static ISerializer<T> MessagePack<T>() => MessagePack<T>(PlainTypeResolver.Options);

    /// <summary>Creates a MessagePack serializer with a custom resolver, compression or limits.</summary>
    /// <param name="options">
    /// Used as given, except that the library's default of <see cref="MessagePackSecurity.TrustedData"/> becomes
    /// <see cref="MessagePackSecurity.UntrustedData"/>.
    /// </param>
    public static ISerializer<T> MessagePack<T>(MessagePackSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return new MessagePackSerializer<T>(options);
    }

    /// <summary>
    /// Returns the default serializer for a type: pass-through for bytes, UTF-8 for strings and JSON for all others.
    /// </summary>
    [RequiresUnreferencedCode(NeedsReflection)]
    [RequiresDynamicCode(NeedsReflection)]
    public static ISerializer<T> Default<T>() => DefaultOf<T>.Serializer;

    internal static ISerializer<T>? FindPlain<T>() =>
        Bytes as ISerializer<T> ?? Memory as ISerializer<T> ?? Text as ISerializer<T>;

    [RequiresUnreferencedCode(NeedsReflection)]
    [RequiresDynamicCode(NeedsReflection)]
    private static class DefaultOf<T>
    {
        public static readonly ISerializer<T> Serializer = FindPlain<T>() ?? Json<T>();
    }
}
