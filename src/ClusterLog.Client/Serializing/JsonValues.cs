using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Client.Serializing;

/// <summary>Writes each value by the contract that keeps its type and all its members. Thread safe.</summary>
/// <param name="readsAllBack">Whether to prove for every value that it can be read, and comes back equal.</param>
internal sealed class JsonValues<T>(LosslessJson json, bool readsAllBack) : ISerializer<T>
{
    private readonly ConcurrentDictionary<Type, ISerializer<T>> _writers = new();
    private ISerializer<T>? _declared;

    public void Serialize(T value, IBufferWriter<byte> output)
    {
        var writer = typeof(T).IsValueType || value!.GetType() == typeof(T)
            ? _declared ??= CreateWriter(typeof(T))
            : _writers.GetOrAdd(value.GetType(), static (actual, self) => self.CreateWriter(actual), this);
        writer.Serialize(value, output);
    }

    public T Deserialize(ReadOnlyMemory<byte> bytes) => throw new NotSupportedException("This only writes.");

    private ISerializer<T> CreateWriter(Type actual)
    {
        var type = ChooseType(actual);
        var contract = json.WritingContractOf(type);
        var writer = new JsonSerializer<T>(contract);

        // A reader of object takes any JSON.
        var mustBeReadable = readsAllBack && (json.IsStrict || typeof(T) != typeof(object));
        return mustBeReadable || VerifiedJson<T>.IsUncertain(contract)
            ? new VerifiedJson<T>(writer, json.CreateReader<T>(type), mustBeReadable)
            : writer;
    }

    private Type ChooseType(Type actual)
    {
        // Without its discriminator, a handler of the base class would get a bare base object.
        if (actual == typeof(T) || typeof(T) == typeof(object))
        {
            return json.FindRoot(actual);
        }

        var declared = json.ReadingContractOf(typeof(T));
        if (!typeof(T).IsAbstract || declared.Kind != JsonTypeInfoKind.Object || declared.PolymorphismOptions != null)
        {
            return typeof(T);
        }

        // An interface or an abstract class has only some of the members. Explicit implementations are not in the
        // class's contract, and readers may depend on them.
        var own = json.ReadingContractOf(actual).Properties.Select(static member => member.Name);
        return declared.Properties.All(member => own.Contains(member.Name)) ? json.FindRoot(actual) : typeof(T);
    }
}
