using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ClusterLog.Client.Serializing;
using MessagePack;

namespace ClusterLog.Client;

/// <summary>Serializers for bytes, text, JSON and MessagePack. Thread safe.</summary>
public static class Serializers
{
    internal const string NeedsReflection =
        "JSON of types that are not described at compile time needs reflection: give a JsonTypeInfo of a JsonSerializerContext.";

    private const string MessagePackNeedsReflection = "MessagePack generates formatters at run time by reflection.";

    /// <summary>Bytes as they are, copied when they are read.</summary>
    public static ISerializer<byte[]> Bytes { get; } = new BytesSerializer();

    /// <summary>
    /// Bytes as they are. What is read is the record's own memory, which may hold that of some records beside it, 64 KiB at most.
    /// </summary>
    public static ISerializer<ReadOnlyMemory<byte>> Memory { get; } = new MemorySerializer();

    /// <summary>Text as UTF-8. What is no UTF-8 is read with U+FFFD in its place.</summary>
    public static ISerializer<string> Text { get; } = new TextSerializer();

    /// <summary>JSON, by what a source generator has made of the type: <c>Serializers.Json(MyContext.Default.Order)</c>.</summary>
    public static ISerializer<T> Json<T>(JsonTypeInfo<T> type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return new JsonSerializer<T>(type);
    }

    /// <summary>JSON, by reflection.</summary>
    /// <param name="options">How; null for <see cref="JsonSerializerOptions.Web"/>: names in camel case, read in any case.</param>
    [RequiresUnreferencedCode(NeedsReflection)]
    [RequiresDynamicCode(NeedsReflection)]
    public static ISerializer<T> Json<T>(JsonSerializerOptions? options = null)
    {
        options ??= JsonSerializerOptions.Web;
        options.MakeReadOnly(populateMissingResolver: true);
        return new JsonSerializer<T>((JsonTypeInfo<T>)options.GetTypeInfo(typeof(T)));
    }

    /// <summary>
    /// MessagePack, safe for untrusted data. A plain class or record is a map by member name; a type with MessagePack attributes follows
    /// them. Private members are included only for types that are not public. Bad input throws <see cref="MessagePackSerializationException"/>.
    /// </summary>
    [RequiresUnreferencedCode(MessagePackNeedsReflection)]
    [RequiresDynamicCode(MessagePackNeedsReflection)]
    public static ISerializer<T> MessagePack<T>() => MessagePack<T>(PlainTypeResolver.Options);

    /// <summary>MessagePack with your own resolver, compression or limits.</summary>
    /// <param name="options">
    /// Used as given, except that the library's default of <see cref="MessagePackSecurity.TrustedData"/> becomes
    /// <see cref="MessagePackSecurity.UntrustedData"/>.
    /// </param>
    public static ISerializer<T> MessagePack<T>(MessagePackSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return new MessagePackSerializer<T>(options);
    }

    /// <summary>What is used for a type for which none is given: itself for bytes, UTF-8 for text, JSON for all others.</summary>
    [RequiresUnreferencedCode(NeedsReflection)]
    [RequiresDynamicCode(NeedsReflection)]
    public static ISerializer<T> Default<T>() => DefaultOf<T>.Serializer;

    [RequiresUnreferencedCode(NeedsReflection)]
    [RequiresDynamicCode(NeedsReflection)]
    private static class DefaultOf<T>
    {
        public static readonly ISerializer<T> Serializer =
            Bytes as ISerializer<T> ?? Memory as ISerializer<T> ?? Text as ISerializer<T> ?? Json<T>();
    }
}
