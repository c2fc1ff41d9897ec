using System.Text.Json;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>Looks into JSON of any shape without failing.</summary>
internal static class UncheckedJson
{
    public static JsonElement Member(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value : default;

    public static string? Shown(JsonElement json, string name) =>
        Member(json, name) is { ValueKind: JsonValueKind.String } text ? PrintableText.Shorten($"{text}") : null;

    /// <summary>Names an item however malformed it is.</summary>
    public static string Describe(JsonElement item, string kind, int index)
    {
        var name = Shown(item, "name") ?? Shown(item, "user") ?? Shown(item, "source");
        return $"{Shown(item, "component") ?? kind} {(name is null ? $"number {index + 1}" : $"'{name}'")}"
            + (Shown(item, "destination") is { } destination ? $" to '{destination}'" : string.Empty)
            + (Shown(item, "vhost") is { } host ? $" in vhost '{host}'" : string.Empty);
    }

    /// <summary>Older versions write the name of a type's module.</summary>
    public static string? TypeOfModule(string? type) =>
        type?.Split('_') is ["rabbit", var module, "queue"] ? module : type;
}
