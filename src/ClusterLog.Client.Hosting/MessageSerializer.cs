using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Json;
using ClusterLog.Client.Serializing;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Client.Hosting;

/// <summary>The format of an application's messages; see <see cref="ClusterLogHandlers.UseSerializer"/>.</summary>
public abstract class MessageSerializer
{
    private readonly ConcurrentDictionary<Type, object> _known = new();

    /// <summary>MessagePack, as <see cref="Serializers.MessagePack{T}()"/> writes it.</summary>
    public static MessageSerializer MessagePack { get; } = new PackedFormat();

    private static MessageSerializer Default { get; } = Json();

    /// <summary>JSON, which is the default. Strings and bytes are stored as they are.</summary>
    /// <param name="options">Null for camel-case names.</param>
    public static MessageSerializer Json(JsonSerializerOptions? options = null) => new JsonFormat(options);

    /// <summary>Returns the serializer for a type. Thread safe.</summary>
    public ISerializer<T> For<T>() =>
        (ISerializer<T>)_known.GetOrAdd(typeof(T), static (_, format) => format.Create<T>(), this);

    internal static MessageSerializer Of(IServiceProvider services, string? key) =>
        (key is null ? services.GetService<MessageSerializer>() : services.GetKeyedService<MessageSerializer>(key))
        ?? Default;

    internal ReadOnlyMemory<byte>? Write<T>(T message)
    {
        if (message is null)
        {
            return null;
        }

        var bytes = Serialize(message);
        Verify(message, bytes);
        return bytes;
    }

    /// <summary>Creates the serializer for a type. Its result is cached.</summary>
    protected abstract ISerializer<T> Create<T>();

    private protected virtual void Verify<T>(T message, ReadOnlyMemory<byte> bytes)
    {
    }

    private ReadOnlyMemory<byte> Serialize<T>(T message)
    {
        var output = new ArrayBufferWriter<byte>();
        KeyStableSerializer<T>.ForValues(For<T>()).Serialize(message, output);
        return output.WrittenMemory;
    }

    private sealed class JsonFormat(JsonSerializerOptions? options) : MessageSerializer
    {
        protected override ISerializer<T> Create<T>() => Serializers.FindPlain<T>() ?? Serializers.Json<T>(options);

        private protected override void Verify<T>(T message, ReadOnlyMemory<byte> bytes)
        {
            if (Serializers.FindPlain<T>() is not null)
            {
                return;
            }

            ReadOnlyMemory<byte> again;
            try
            {
                again = Serialize(For<T>().Deserialize(bytes));
            }
            catch (Exception error)
            {
                throw new NotSupportedException($"No handler could read this {typeof(T).Name}: {error.Message}", error);
            }

            // A message that differs from itself, such as by a property that reads the clock, proves nothing.
            if (!JsonContracts.AreEqual(bytes, again) && JsonContracts.AreEqual(bytes, Serialize(message)))
            {
                throw JsonContracts.NotEqual(typeof(T));
            }
        }
    }

    private sealed class PackedFormat : MessageSerializer
    {
        protected override ISerializer<T> Create<T>() => Serializers.MessagePack<T>();
    }
}
