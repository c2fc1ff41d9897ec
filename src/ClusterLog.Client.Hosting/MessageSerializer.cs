using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterLog.Client.Hosting.Formats;
using ClusterLog.Client.Messages;
using ClusterLog.Client.Serializing;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Client.Hosting;

/// <summary>The format of an application's messages; see <see cref="ClusterLogHandlers.UseSerializer"/>.</summary>
public abstract class MessageSerializer
{
    private static MessageSerializer? _packed;

    private readonly ConcurrentDictionary<Type, object> _known = new();
    private readonly ConcurrentDictionary<Type, object> _writers = new();
    private readonly ConcurrentDictionary<(Type Declared, Type Named), object> _readers = new();

    /// <summary>MessagePack, as <see cref="Serializers.MessagePack{T}()"/> writes it.</summary>
    public static MessageSerializer MessagePack
    {
        [RequiresUnreferencedCode(Serializers.NeedsReflection)]
        [RequiresDynamicCode(Serializers.NeedsReflection)]
        get => LazyInitializer.EnsureInitialized(ref _packed, static () => new PackedFormat());
    }

    internal static MessageSerializer Default { get; } = new JsonFormat(CreateDefaultJson);

    /// <summary>
    /// JSON in which a missing member gets its type's default value. This is the default, but prefer
    /// <see cref="StrictJson()"/>. Strings and bytes are stored as they are.
    /// </summary>
    /// <param name="options">Null for camel-case names.</param>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static MessageSerializer Json(JsonSerializerOptions? options = null) =>
        new JsonFormat(() => LosslessJson.Of(options));

    /// <summary>
    /// JSON with camel-case names, in which a message becomes a dead letter if it lacks a member that has no declared
    /// default, has null for a non-nullable member, or has a number that is no member of its enum.
    /// </summary>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static MessageSerializer StrictJson() => StrictJson(JsonSerializerOptions.Web);

    /// <summary>Like <see cref="StrictJson()"/>, with the given options.</summary>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static MessageSerializer StrictJson(JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return new JsonFormat(() => LosslessJson.Of(options, isStrict: true));
    }

    /// <summary>Like <see cref="StrictJson()"/>, with generated contracts. Works with Native AOT.</summary>
    public static MessageSerializer StrictJson(JsonSerializerContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return new JsonFormat(() => new LosslessJson(context.Options, isStrict: true));
    }

    /// <summary>Returns the serializer for a type. Thread safe.</summary>
    public ISerializer<T> For<T>() =>
        (ISerializer<T>)_known.GetOrAdd(typeof(T), static (_, format) => format.Create<T>(), this);

    internal static MessageSerializer Of(IServiceProvider services, string? key) =>
        (key is null ? services.GetService<MessageSerializer>() : services.GetKeyedService<MessageSerializer>(key))
        ?? Default;

    /// <summary>The record with the message as its value, and with the name of its type.</summary>
    internal ProducerRecord Write<T>(in ProducerRecord record, T message)
    {
        if (message is null or Tombstone)
        {
            return record with { Value = null };
        }

        var output = new ArrayBufferWriter<byte>();
        var writer = (ISerializer<T>)_writers.GetOrAdd(typeof(T), static (_, self) => self.CreateWriter<T>(), this);
        writer.Serialize(message, output);
        return record with { Value = output.WrittenMemory, Headers = TypeName.OfValue(message).AddTo(record.Headers) };
    }

    /// <param name="named">T, or the one of <see cref="DerivedTypesOf"/> that the records say they have.</param>
    internal Func<ReadOnlyMemory<byte>, T> ReaderOf<T>(Type named) =>
        (Func<ReadOnlyMemory<byte>, T>)_readers.GetOrAdd(
            (typeof(T), named), static (types, self) => self.CreateReader<T>(types.Named), this);

    /// <inheritdoc cref="ReaderOf"/>
    internal Func<ReadOnlyMemory<byte>, object?> CreateBoxingReader<T>(Type named)
    {
        var read = ReaderOf<T>(named);
        return bytes => read(bytes);
    }

    /// <summary>The types whose messages can be read as a polymorphic type.</summary>
    internal virtual IEnumerable<Type> DerivedTypesOf(Type type) => [];

    /// <summary>Creates the serializer for a type. Its result is cached.</summary>
    protected abstract ISerializer<T> Create<T>();

    private protected virtual ISerializer<T> CreateWriter<T>() => KeyStableSerializer<T>.ForValues(For<T>());

    private protected virtual Func<ReadOnlyMemory<byte>, T> CreateReader<T>(Type named) => For<T>().Deserialize;

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimming turns reflection off.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Native AOT turns reflection off.")]
    private static LosslessJson CreateDefaultJson() => JsonSerializer.IsReflectionEnabledByDefault
        ? LosslessJson.Of(options: null)
        : throw new InvalidOperationException(
            "JSON by reflection is off. Call UseSerializer(MessageSerializer.StrictJson(MyContext.Default)).");
}
