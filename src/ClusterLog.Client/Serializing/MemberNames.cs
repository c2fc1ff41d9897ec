using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Serializing;

/// <summary>The JSON names of a type's members, or of those of its items if it is a list. Immutable.</summary>
internal sealed class MemberNames
{
    private const int ListDepthMax = 8;

    private readonly string _type;
    private readonly HashSet<string> _names;
    private readonly byte[] _opening = [];
    private readonly int _listDepth;
    private readonly bool _mayBeEmpty;

    public MemberNames(JsonTypeInfo contract)
    {
        while (contract is { Kind: JsonTypeInfoKind.Enumerable, ElementType: { } item } && _listDepth < ListDepthMax)
        {
            contract = contract.Options.GetTypeInfo(item);
            _listDepth++;
        }

        // Such types can take members of any name.
        var isOpen = contract.Properties.Any(static member => member.IsExtensionData)
            || (_listDepth > 0 && contract.PolymorphismOptions is not null);
        var members = contract.Properties
            .Where(member => !isOpen && (member.Set is not null || member.AssociatedParameter is not null))
            .ToList();
        var comparer = contract.Options.PropertyNameCaseInsensitive
            ? StringComparer.OrdinalIgnoreCase
            : StringComparer.Ordinal;
        _type = contract.Type.Name;
        _names = members.Select(static member => member.Name).ToHashSet(comparer);
        _mayBeEmpty = !members.Exists(static member =>
            member.AssociatedParameter is { HasDefaultValue: false, IsNullable: false, IsMemberInitializer: false }
            && !StrictMembers.MayBeOmitted(member));
        if (members.Count > 0)
        {
            _opening = Encoding.UTF8.GetBytes($"{{\"{JsonEncodedText.Encode(members[0].Name)}\":");
        }
    }

    /// <summary>The error for a message that has none of the members of its handler's type.</summary>
    /// <param name="found">The first member that it has, if any.</param>
    public static string DescribeMismatch(string type, IEnumerable<string> expected, string? found) =>
        $"It has none of the members of {type} ({string.Join(", ", expected)})"
        + (found is null ? "." : $", but '{PrintableText.Shorten(found)}'.");

    /// <param name="json">Valid JSON.</param>
    /// <exception cref="JsonException">The object, or the first one of the list, has none of the members.</exception>
    public void RequireAny(ReadOnlySpan<byte> json, JsonReaderOptions options)
    {
        // Most messages begin with their first member.
        if (_names.Count == 0 || json.StartsWith(_opening))
        {
            return;
        }

        var reader = new Utf8JsonReader(json, options);
        reader.Read();
        for (var depth = 0; depth < _listDepth && reader.TokenType == JsonTokenType.StartArray; depth++)
        {
            reader.Read();
        }

        if (reader.TokenType != JsonTokenType.StartObject || reader.CurrentDepth != _listDepth)
        {
            return;
        }

        string? other = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            // Metadata begins with '$'. A reference stands for an object that is elsewhere.
            var name = reader.GetString()!;
            if (_names.Contains(name) || name == "$ref")
            {
                return;
            }

            other ??= name.StartsWith('$') ? null : name;
            reader.Skip();
        }

        if (other is not null || !_mayBeEmpty)
        {
            throw new JsonException(DescribeMismatch(_type, _names, other));
        }
    }
}
