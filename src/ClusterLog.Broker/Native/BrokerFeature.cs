using ClusterLog.Broker.Services;

namespace ClusterLog.Broker.Native;

/// <summary>Adds a feature from another assembly to a broker, before its listeners open.</summary>
/// <returns>Its rows of the <see cref="ApiTable"/>.</returns>
internal delegate IEnumerable<ApiRoute> BrokerFeature(ClientServices services);
