using System.Text.Json;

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
    public static T Name<T>(string text)
        where T : struct, Enum => NamesOf(typeof(T)).Contains(text, StringComparer.OrdinalIgnoreCase)
        ? Enum.Parse<T>(text, ignoreCase: true)
        : throw new ArgumentException($"Expected one of {string.Join(", ", NamesOf(typeof(T)))}; found '{text}'.");

    public static Dictionary<string, string> Settings(Dictionary<string, ScalarText>? settings) =>
        settings?.ToDictionary(static pair => pair.Key, static pair => pair.Value.Text) ?? [];
}
