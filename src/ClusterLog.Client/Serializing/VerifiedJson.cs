using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Client.Serializing;

/// <summary>Reads each value back, for types whose contract cannot tell whether it survives. Thread safe.</summary>
[RequiresUnreferencedCode(Serializers.NeedsReflection)]
internal sealed class VerifiedJson<T>(ISerializer<T> writer, ISerializer<T> reader) : ISerializer<T>
{
    public static ISerializer<T> IfNeeded(JsonTypeInfo contract, ISerializer<T> writer, ISerializer<T> reader) =>
        IsUncertain(contract, []) ? new VerifiedJson<T>(writer, reader) : writer;

    public T Deserialize(ReadOnlyMemory<byte> bytes) => reader.Deserialize(bytes);

    public void Serialize(T value, IBufferWriter<byte> output)
    {
        var bytes = Write(value);

        // A value that differs from itself, such as by a property that reads the clock, proves nothing.
        if (WriteCopy(bytes) is { } again && !JsonContracts.AreEqual(bytes, again)
            && JsonContracts.AreEqual(bytes, Write(value)))
        {
            throw JsonContracts.NotEqual(typeof(T));
        }

        output.Write(bytes.Span);
    }

    private static bool IsUncertain(JsonTypeInfo contract, HashSet<Type> seen)
    {
        var type = contract.Type;
        if (contract.Kind == JsonTypeInfoKind.None || !seen.Add(type))
        {
            return false;
        }

        var members = contract.Properties.Where(static one => one.Get is not null).ToList();
        if (members.Exists(static one => one.Set is null))
        {
            return true;
        }

        return members.Where(static one => one.CustomConverter is null).Select(static one => one.PropertyType)
            .Concat(JsonContracts.ElementsOf(contract))
            .Concat(contract.PolymorphismOptions?.DerivedTypes.Select(static one => one.DerivedType) ?? [])
            .Any(part => IsUncertain(contract.Options.GetTypeInfo(part), seen));
    }

    private ReadOnlyMemory<byte>? WriteCopy(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return Write(reader.Deserialize(bytes));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Reading it as this type fails loudly, and its consumers may use another.
            return null;
        }
    }

    private ReadOnlyMemory<byte> Write(T value)
    {
        var output = new ArrayBufferWriter<byte>();
        writer.Serialize(value, output);
        return output.WrittenMemory;
    }
}
