using System.Text.Json;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Api;

/// <summary>Checks of request fields. A failure becomes status 400.</summary>
internal static class Require
{
    public const int ItemsMax = 1000;

    public static int Range(int value, int min, int max, string name) =>
        value >= min && value <= max ? value : throw new ArgumentException($"{name} must be {min} to {max}; found {value}.");

    public static int Limit(int? limit) => Range(limit ?? 100, 1, ItemsMax, "limit");

    public static TimeSpan WaitTime(int waitMs) => TimeSpan.FromMilliseconds(Range(waitMs, 0, 60_000, "waitMs"));

    public static T[] Items<T>(T[] items, string name, int min = 1, int max = ItemsMax)
    {
        Range(items.Length, min, max, $"The number of {name}");
        return Array.FindIndex(items, static item => item is null) is >= 0 and var index ? throw new ArgumentException($"{name}[{index}] is null.") : items;
    }

    public static IEnumerable<string> NamesOf(Type enumeration) => Enum.GetNames(enumeration).Select(JsonNamingPolicy.CamelCase.ConvertName);

    // Enum.Parse alone would take numbers, and read "read,write" as the member whose number is their bitwise or.
    public static T? FindName<T>(string text)
        where T : struct, Enum => NamesOf(typeof(T)).Contains(text, StringComparer.OrdinalIgnoreCase)
        ? Enum.Parse<T>(text, ignoreCase: true)
        : null;

    public static T Name<T>(string text, string name)
        where T : struct, Enum => FindName<T>(text)
        ?? throw new ArgumentException($"{name} must be {Describe(typeof(T))}; found '{PrintableText.Shorten(text)}'.");

    /// <summary>What a field or parameter of a scalar type takes, to follow "must be".</summary>
    public static string Describe(Type type) => Type.GetTypeCode(type) switch
    {
        _ when type.IsEnum => $"one of {string.Join(", ", NamesOf(type))}",
        _ when type == typeof(ScalarText) => "a string, a number, true or false",
        _ when type == typeof(byte[]) => "a Base64 string",
        TypeCode.String => "a string",
        TypeCode.Boolean => "true or false",
        TypeCode.Int32 or TypeCode.Int64 => "a whole number",
        TypeCode.Double => "a number",
        _ => "as /openapi/v1.json describes it",
    };

    /// <summary>Whether text that could not be read as this type is a whole number with too many digits.</summary>
    public static bool IsOverflow(string text, Type type) => (type == typeof(int) || type == typeof(long))
        && text.AsSpan(text.StartsWith('-') ? 1 : 0) is { IsEmpty: false } digits
        && !digits.ContainsAnyExceptInRange('0', '9');

    public static Dictionary<string, string> Settings(Dictionary<string, ScalarText>? settings) =>
        settings?.ToDictionary(static pair => pair.Key, static pair => pair.Value.Text) ?? [];
}
