namespace ClusterLog.Web.Api;

/// <summary>Part of a list.</summary>
/// <param name="Next">The cursor of the next page; null on the last.</param>
internal sealed record Page<T>(IReadOnlyList<T> Items, string? Next = null);
