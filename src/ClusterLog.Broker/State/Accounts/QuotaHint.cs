using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Accounts;

/// <summary>A Kafka quota that is stored and reported, but not enforced.</summary>
/// <param name="User">A name, <c>*</c> for the default, or empty if the quota is not for a user.</param>
/// <param name="ClientId">Likewise.</param>
/// <param name="Key">Kafka's name of the quota.</param>
/// <param name="Value">A positive number, as text.</param>
[WireRecord]
internal sealed partial record QuotaHint(string User, string ClientId, string Key, string Value);
