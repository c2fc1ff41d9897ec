using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;

namespace ClusterLog.Client.Serializing;

/// <summary>Serializes by a contract that cannot be adjusted, such as a source-generated one.</summary>
internal static class JsonContracts
{
    /// <summary>Leaves letters as they are, and still escapes what is special in HTML.</summary>
    public static JavaScriptEncoder Letters { get; } = JavaScriptEncoder.Create(UnicodeRanges.All);

    public static ISerializer<T> Create<T>(JsonTypeInfo<T> type) =>
        new KeyStableSerializer<T>(new JsonSerializer<T>(type), () =>
        {
            RefuseTuples(type, []);
            return new JsonSerializer<T>(type, Letters);
        });

    private static void RefuseTuples(JsonTypeInfo contract, HashSet<Type> seen)
    {
        var type = contract.Type;
        if (contract.Options.IncludeFields || contract.Kind == JsonTypeInfoKind.None || !seen.Add(type))
        {
            return;
        }

        if (type.IsValueType && type.IsAssignableTo(typeof(ITuple)))
        {
            throw new NotSupportedException(
                "A tuple would be stored as {}. Set IncludeFields in the context's [JsonSourceGenerationOptions].");
        }

        var members = contract.Properties.Where(static one => one.Get is not null && one.CustomConverter is null);
        foreach (var part in members.Select(static one => one.PropertyType).Concat(ElementsOf(contract)))
        {
            if (contract.Options.TryGetTypeInfo(part, out var inner))
            {
                RefuseTuples(inner, seen);
            }
        }
    }

    public static Type[] ElementsOf(JsonTypeInfo contract) =>
        contract.Type.IsArray ? [contract.Type.GetElementType()!] : contract.Type.GenericTypeArguments;

    /// <summary>The first line of a file from Windows has a byte order mark.</summary>
    public static ReadOnlySpan<byte> WithoutMark(ReadOnlySpan<byte> json) =>
        json.StartsWith(Encoding.UTF8.Preamble) ? json[Encoding.UTF8.Preamble.Length..] : json;
}
