using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>The valid content of a RabbitMQ definitions file.</summary>
internal sealed class DefinitionsFile
{
    /// <summary>Those that name a default queue type.</summary>
    public List<VirtualHostDefinition> Hosts { get; } = [];

    public Dictionary<QueueName, QueueDefinition> Queues { get; } = [];

    public Dictionary<QueueName, ExchangeDefinition> Exchanges { get; } = [];

    public HashSet<BindingDefinition> Bindings { get; } = [];

    public List<Policy> Policies { get; } = [];

    /// <summary>Whether the file restricted who may use its virtual hosts.</summary>
    public bool HasPermissions { get; set; }
}
