namespace ClusterLog.Chaos.Nemeses;

/// <summary>Something that must work during a fault did not. The fault is healed, and the run goes on but fails.</summary>
internal sealed class FaultCheckException(string message, Exception? cause = null) : Exception(message, cause);
