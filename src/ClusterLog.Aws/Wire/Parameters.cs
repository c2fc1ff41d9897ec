using System.Globalization;
using System.Text.Json;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Aws.Wire;

/// <summary>A value in a request or in a JSON attribute. The default value is absent. Reading the wrong type throws <see cref="AwsException"/>.</summary>
internal readonly struct Parameters(string name, JsonElement value)
{
    /// <summary>Ten messages with ten attributes each need about 1,500.</summary>
    public const int TokensMax = 4096;

    public string Name => name;

    public bool IsPresent => value.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

    public bool IsText => value.ValueKind == JsonValueKind.String;

    public string? Text => !IsPresent ? null : IsText ? value.GetString() : throw WrongType("a string");

    /// <summary>A number as it was written, or a string's text.</summary>
    public string Literal => value.ToString();

    public string Required => Text is { Length: > 0 } text ? text : throw AwsException.Missing(name);

    public byte[]? Bytes => !IsPresent ? null : IsText && value.TryGetBytesFromBase64(out var bytes) ? bytes : throw WrongType("Base64");

    // The query protocol sends an empty list as an empty string.
    private bool IsEmpty => !IsPresent || (IsText && value.ValueEquals(""u8));

    public Parameters this[string member] =>
        new(member, IsObject() && value.TryGetProperty(member, out var found) ? found : default);

    public static Parameters FromJson(string name, string json) =>
        new(name, JsonText.Parse(json) is { ValueKind: JsonValueKind.Object } root ? root : throw AwsException.Invalid($"{name} must be a JSON object."));

    public int? Number(int min, int max) => !IsPresent ? null
        : int.TryParse(value.ToString(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max ? number
        : throw AwsException.Invalid(name, value, $"Must be between {min} and {max}.");

    public bool Flag() => IsPresent && (bool.TryParse(value.ToString(), out var flag) ? flag : throw WrongType("true or false"));

    public List<Parameters> Items()
    {
        var itemName = name;
        return IsEmpty ? []
            : value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray().Select(item => new Parameters(itemName, item))]
            : throw WrongType("a list");
    }

    /// <summary>Policies may give a single value in place of a list.</summary>
    public List<Parameters> OneOrMany() => IsEmpty || value.ValueKind == JsonValueKind.Array ? Items() : [this];

    public List<string> Texts() => Items().ConvertAll(static item => item.Text ?? "");

    public List<Parameters> Members()
    {
        List<Parameters> members = IsObject() ? [.. value.EnumerateObject().Select(static member => new Parameters(member.Name, member.Value))] : [];
        return members.Count < 2 || members.DistinctBy(static member => member.Name).Count() == members.Count ? members : throw WrongType("free of repeated names");
    }

    public Dictionary<string, string> Map() => Members().ToDictionary(static member => member.Name, static member => member.Text ?? "");

    /// <summary>Rejects every other member, so that none is ignored.</summary>
    public Parameters Only(params ReadOnlySpan<string> members)
    {
        if (IsObject())
        {
            foreach (var member in value.EnumerateObject())
            {
                if (!members.Contains(member.Name))
                {
                    throw AwsException.Invalid($"{name} does not support {member.Name}.");
                }
            }
        }

        return this;
    }

    private bool IsObject() => value.ValueKind == JsonValueKind.Object || (IsEmpty ? false : throw WrongType("a structure"));

    private AwsException WrongType(string expected) => AwsException.Invalid($"{name} must be {expected}.");
}
