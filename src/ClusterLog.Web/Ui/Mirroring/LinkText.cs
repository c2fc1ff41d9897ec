using ClusterLog.Protocol.Links;
using ClusterLog.Web.Mirroring;
using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Web.Ui.Mirroring;

/// <summary>Short descriptions of links, and the CSS classes of their states.</summary>
internal static class LinkText
{
    public static string Source(LinkStatus link) =>
        $"{link.Definition.Protocol} at {Summarize(link.Definition.Bootstrap, 3)}";

    public static string Summarize(IReadOnlyList<string> names, int max) => names.Count == 0
        ? "None"
        : string.Join(", ", names.Take(max)) + (names.Count > max ? $" and {names.Count - max} more" : "");

    public static string Seconds(double? lag) =>
        lag is { } known ? Format.Duration(TimeSpan.FromSeconds(known)) : Format.Unknown;

    public static string[] StoppedTopics(LinkStatus link) =>
        [.. link.Mirrors.Where(static one => one.State == MirrorState.Stopped).Select(static one => one.Topic)];

    /// <summary>Why a topic stopped, what its promotion waits for, or the first error of its partitions.</summary>
    public static string? Detail(MirrorStatus mirror) => mirror switch
    {
        { IsFailover: true, StopReason: { } reason } =>
            $"Failed over after it stopped because {Enum.Parse<MirrorStopReason>(reason).InWords()}.",
        { Message.Length: > 0 } => mirror.Message,
        _ => mirror.Partitions.FirstOrDefault(static one => one.Error is not null)?.Error,
    };

    public static string State(MirrorStatus mirror) =>
        mirror is { State: MirrorState.Promoted, IsFailover: true } ? "Failed over" : $"{mirror.State}";

    public static string Tone(LinkState state) => state switch
    {
        LinkState.Copying => "ok",
        LinkState.Failing or LinkState.Degraded or LinkState.Stopped => "bad",
        LinkState.Paused => "warn",
        _ => "info",
    };

    public static string Tone(MirrorState state) => state switch
    {
        MirrorState.Copying => "ok",
        MirrorState.Stopped => "bad",
        _ => "info",
    };

    public static string Tone(FindingSeverity severity) => severity switch
    {
        FindingSeverity.Error => "bad",
        FindingSeverity.Warning => "warn",
        _ => "info",
    };
}
