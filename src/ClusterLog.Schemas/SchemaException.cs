namespace ClusterLog.Schemas;

/// <summary>A schema, payload or JSON value is invalid or exceeds a limit. The message is meant for the user.</summary>
internal sealed class SchemaException(string message, Exception? cause = null) : Exception(message, cause);
