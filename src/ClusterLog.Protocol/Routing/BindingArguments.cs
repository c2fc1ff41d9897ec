using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// A binding's or exchange's arguments: an AMQP field table, sorted by name. Nested values stay encoded. Immutable.
/// <code>
/// field  [u8 nameLength] [name] [u8 type] [u32 big-endian length, for some types] [value]
/// </code>
/// </summary>
internal sealed class BindingArguments : IEquatable<BindingArguments>
{
    private const string ModeName = "x-match";

    private BindingArguments(ReadOnlyMemory<byte> bytes, BindingArgument[] items)
    {
        (Bytes, Items) = (bytes, items);
        Mode = TextOf(ModeName) ?? "all";
    }

    public static BindingArguments Empty { get; } = new(default, []);

    public ReadOnlyMemory<byte> Bytes { get; }

    public BindingArgument[] Items { get; }

    public bool HasKnownMode => Mode is "all" or "any" or "all-with-x" or "any-with-x";

    private string Mode { get; }

    public static BindingArguments Of(IReadOnlyDictionary<string, JsonNode?> arguments)
    {
        List<byte> bytes = [];
        Span<byte> length = stackalloc byte[sizeof(int)];
        foreach (var (name, value) in arguments.OrderBy(static one => one.Key, StringComparer.Ordinal))
        {
            if (!AmqpValues.IsShort(name))
            {
                throw new ArgumentException("The name of an argument can have at most 255 bytes.", nameof(arguments));
            }

            var (nameBytes, (_, type, encoded)) = (Encoding.UTF8.GetBytes(name), BindingArgumentJson.Read(name, value));
            BinaryPrimitives.WriteInt32BigEndian(length, encoded.Length);
            var prefix = BindingArgument.SizeOf(type) is null ? length : length[..0];
            byte[] field = [(byte)nameBytes.Length, .. nameBytes, (byte)type, .. prefix, .. encoded.Span];
            bytes.AddRange(field);
        }

        return Decode(bytes.ToArray());
    }

    /// <exception cref="FormatException">The table is malformed.</exception>
    public static BindingArguments Decode(ReadOnlyMemory<byte> bytes)
    {
        var (items, rest) = (new List<BindingArgument>(), bytes);
        while (!rest.IsEmpty)
        {
            var name = Encoding.UTF8.GetString(Take(Take(1).Span[0]).Span);
            var type = (char)Take(1).Span[0];
            var size = BindingArgument.SizeOf(type) ?? BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)).Span);
            items.Add(new(name, type, Take(size)));
        }

        return new(bytes, [.. items.DistinctBy(static one => one.Name)]);

        ReadOnlyMemory<byte> Take(int count)
        {
            var taken = (uint)count <= rest.Length
                ? rest[..count] : throw new FormatException("an argument is truncated");
            rest = rest[count..];
            return taken;
        }
    }

    /// <summary>Null for a missing or void argument.</summary>
    public string? TextOf(string name) =>
        Array.Find(Items, one => one.Name == name) is { Type: not ('\0' or 'V') } found ? found.ToText() : null;

    /// <summary>The rule of a headers exchange.</summary>
    public bool Match(IRoutedMessage? message)
    {
        var (needsAny, withX) = (Mode is "any" or "any-with-x", Mode is "all-with-x" or "any-with-x");
        foreach (var (name, type, value) in Items)
        {
            var counts = name != ModeName && (withX || name is not ['x', '-', ..]);
            if (counts && needsAny == (message?.Has(name, type, value) == true))
            {
                return needsAny;
            }
        }

        return !needsAny;
    }

    public bool Equals(BindingArguments? other) => other is not null && Bytes.Span.SequenceEqual(other.Bytes.Span);

    public override bool Equals(object? obj) => Equals(obj as BindingArguments);

    public override int GetHashCode() => Bytes.Length;
}
