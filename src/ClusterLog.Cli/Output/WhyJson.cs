using System.Text.Json;
using ClusterLog.Cli.Delivery;

namespace ClusterLog.Cli.Output;

/// <summary>What `why` writes.</summary>
/// <param name="Name">The stored name.</param>
/// <param name="Type">"subscription" or "group"; null if the caller may describe neither.</param>
/// <param name="Position">The record in question, or null.</param>
/// <param name="Reasons">Empty if none was found.</param>
/// <param name="Unchecked">What could not be seen.</param>
internal sealed record WhyJson(
    string Name, string? Type, string? Position, IReadOnlyList<ReasonJson> Reasons, IReadOnlyList<string> Unchecked)
{
    public static WhyJson From(string name, string? type, RecordPosition? position, Explanation answer) => new(
        name,
        type,
        position?.ToString(),
        [.. answer.Reasons.Select(ReasonJson.From)],
        [.. answer.Unchecked.Distinct()]);
}

/// <summary>One reason why a message does not arrive.</summary>
internal sealed record ReasonJson(
    string Kind, string Summary, IReadOnlyList<string> Evidence, string Advice, IReadOnlyList<string> Commands)
{
    public static ReasonJson From(Reason reason) => new(
        JsonNamingPolicy.KebabCaseLower.ConvertName(reason.Kind.ToString()),
        reason.Summary,
        reason.Evidence,
        reason.Advice,
        reason.Commands);
}
