using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A broker that is missing from a result.</summary>
/// <param name="Broker">Its id.</param>
/// <param name="Reason">Why it gave no answer.</param>
public sealed record UnansweredBroker(BrokerId Broker, string Reason);
