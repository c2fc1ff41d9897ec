using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Compatibility;

/// <summary>A reason why a reader may refuse a writer's value. The path is relative to the compared schemas.</summary>
internal sealed record Problem(string Text, string Path = "")
{
    public static Problem Requires(object rule) => new($"the reader requires {rule}, but the writer does not");

    public Problem Under(string segment) => this with { Path = JsonText.Shorten(segment + Path, 400) };

    public override string ToString() => $"${Path}: {Text}";
}
