using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Api;

/// <summary>
/// Explains why the serializer rejected a body, by comparing the body with the route's contract. The serializer's own
/// messages name .NET types. Values are never repeated, because they may be passwords.
/// </summary>
internal sealed class BodyErrors(JsonSerializerOptions options)
{
    /// <summary>The first error in the body, or null if there is none.</summary>
    public string? Find(Stream body, Type type)
    {
        try
        {
            using var document = JsonDocument.Parse(body);
            return Check(document.RootElement, type, path: "");
        }
        catch (JsonException error)
        {
            return $"Invalid JSON body{InputErrors.LocationOf(error)}";
        }
        catch (InvalidOperationException)
        {
            return "A field name in the body has an unpaired surrogate.";
        }
    }

    private string? Check(JsonElement value, Type type, string path, string? expected = null)
    {
        var contract = options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        return (contract.Kind, value.ValueKind) switch
        {
            (JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary, JsonValueKind.Object) =>
                CheckObject(value, contract, path),
            (JsonTypeInfoKind.Enumerable, JsonValueKind.Array) => value.EnumerateArray()
                .Select((item, i) => CheckItem(item, contract.ElementType!, $"{path}[{i}]"))
                .FirstOrDefault(static error => error is not null),
            (JsonTypeInfoKind.None, not JsonValueKind.Null) when IsReadable(value, contract) => null,
            (_, JsonValueKind.Number) when expected is null && Require.IsOverflow(value.GetRawText(), contract.Type) =>
                $"{Subject(path)} is out of range.",
            (_, JsonValueKind.String) when contract.Type == typeof(string) =>
                $"{Subject(path)} has invalid UTF-8 or an unpaired surrogate.",
            _ => $"{Subject(path)} must be {expected ?? Expected(contract)}.",
        };
    }

    private string? CheckItem(JsonElement item, Type type, string path) =>
        item.ValueKind == JsonValueKind.Null && !type.IsValueType ? null : Check(item, type, path);

    private string? CheckObject(JsonElement value, JsonTypeInfo contract, string path)
    {
        var isMap = contract.Kind == JsonTypeInfoKind.Dictionary;
        var seen = new HashSet<string>(isMap ? StringComparer.Ordinal : StringComparer.OrdinalIgnoreCase);
        foreach (var member in value.EnumerateObject())
        {
            var memberPath = Join(path, PrintableText.Shorten(member.Name));
            var error = !seen.Add(member.Name) ? $"Duplicate field {memberPath}."
                : isMap ? CheckItem(member.Value, contract.ElementType!, memberPath)
                : CheckField(member, contract, memberPath);
            if (error is not null)
            {
                return error;
            }
        }

        var missing = contract.Properties.FirstOrDefault(field => field.IsRequired && !seen.Contains(field.Name));
        return missing is null ? null : $"{Join(path, missing.Name)} is required.";
    }

    private string? CheckField(JsonProperty member, JsonTypeInfo owner, string path)
    {
        var name = member.Name;
        var field = owner.Properties.FirstOrDefault(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        if (field is null)
        {
            var known = owner.Properties.Where(IsInput).Select(static one => one.Name);
            return $"Unknown field {path}. The fields are: {string.Join(", ", known)}.";
        }

        var isAllowedNull = member.Value.ValueKind == JsonValueKind.Null
            && (field.IsSetNullable || field.PropertyType == typeof(JsonElement));
        var expected = owner.Type == typeof(NewRecord) ? NewRecord.Expected(field.Name) : null;
        return isAllowedNull || !IsInput(field) ? null : Check(member.Value, field.PropertyType, path, expected);
    }

    private static bool IsInput(JsonPropertyInfo field) =>
        field.Set is not null || field.AssociatedParameter is not null;

    private static bool IsReadable(JsonElement value, JsonTypeInfo contract)
    {
        try
        {
            _ = value.Deserialize(contract);
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static string Expected(JsonTypeInfo contract) => contract switch
    {
        { Kind: JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary } => "a JSON object",
        { Kind: JsonTypeInfoKind.Enumerable } => "an array",
        _ when contract.Type == typeof(JsonElement) || contract.Type == typeof(JsonNode) =>
            "JSON without duplicate fields or unpaired surrogates",
        _ => Require.Describe(contract.Type),
    };

    private static string Subject(string path) => path.Length == 0 ? "The body" : path;

    private static string Join(string path, string name) => path.Length == 0 ? name : $"{path}.{name}";
}
