namespace ClusterLog.Links.Sources;

/// <summary>A call to a link's source failed. The message is for the operator, and names the address.</summary>
internal sealed class SourceException(string message, Exception? cause = null) : Exception(message, cause);
