namespace ClusterLog.Web.Api;

/// <summary>A setting or position, given as a JSON string, number or Boolean.</summary>
internal readonly record struct ScalarText(string Text);
