namespace ClusterLog.Protocol.Text;

/// <summary>What a form shows of a topic's or queue's setting.</summary>
/// <param name="Choices">Empty unless it takes only keywords.</param>
/// <param name="Allowed">The unit and range of a number; otherwise empty.</param>
internal sealed record SettingHelp(
    string Name, string Description, string Default, IReadOnlyList<string> Choices, string Allowed, bool IsCommon);

/// <summary>Generates <c>SummaryOf</c>, which returns the summary of the constant that has a value.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class WithSummariesAttribute : Attribute;
