namespace ClusterLog.Client;

/// <summary>How many dead letters of a group are left; see <see cref="Admin.ListGroupDeadLettersAsync"/>.</summary>
/// <param name="Group">The consumer group's name.</param>
/// <param name="Topic">Its dead-letter topic.</param>
/// <param name="Count">The number of dead letters that have not been redriven or purged.</param>
/// <param name="Unhandled">The number of redriven records that no member has handled yet.</param>
public sealed record GroupDeadLetterSummary(string Group, string Topic, long Count, long Unhandled);
