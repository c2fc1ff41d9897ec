using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp.Topology;

/// <summary>Reads and validates a method's optional arguments. Unknown ones are no error, as in RabbitMQ.</summary>
internal sealed class Arguments(FieldTable table)
{
    public long? Integer(string name, long min, long max) => ArgumentRule.Integer(min, max).Read(table, name).Integer;

    public string? Name(string name) => ArgumentRule.Name.Read(table, name).Text;
}
