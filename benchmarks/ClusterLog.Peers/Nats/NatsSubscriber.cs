using System.Globalization;

namespace ClusterLog.Peers.Nats;

/// <summary>
/// Reads streams with a pull consumer each, which acknowledges nothing and is kept in memory by one server: what NATS calls an
/// ordered consumer. Two requests are always under way, so that the server never waits for the next.
/// </summary>
internal static class NatsSubscriber
{
    private const int Batch = 2_000;

    /// <summary>Begins to read, partition by partition, each on the connection that is given for it.</summary>
    public static void Start(NatsWire[] byPartition, RecordHandler onRecord)
    {
        var subjects = byPartition.Select(static (connection, i) => Create(connection, i)).ToArray();
        foreach (var connection in byPartition.Distinct())
        {
            var left = new int[byPartition.Length];
            for (var i = 0; i < byPartition.Length; i++)
            {
                if (byPartition[i] == connection)
                {
                    connection.Write(string.Create(CultureInfo.InvariantCulture, $"SUB _S{i} {i + 10}\r\n"));
                    connection.Write(Pull(subjects[i], i) + Pull(subjects[i], i));
                    left[i] = Batch;
                }
            }

            connection.Wire.Send();
            connection.Start((_, subscription, body) =>
            {
                var partition = subscription - 10;
                if (partition < 0)
                {
                    return;
                }

                onRecord(body);
                if (--left[partition] == 0)
                {
                    left[partition] = Batch;
                    connection.Wire.SendNow(System.Text.Encoding.ASCII.GetBytes(Pull(subjects[partition], partition)));
                }
            });
        }
    }

    private static string Create(NatsWire connection, int partition)
    {
        var stream = NatsDriver.Name(partition);
        var answer = connection.Request(
            $"$JS.API.CONSUMER.CREATE.{stream}",
            $$"""
            {"stream_name":"{{stream}}","config":{"ack_policy":"none","deliver_policy":"all","replay_policy":"instant",
            "mem_storage":true,"num_replicas":1,"max_waiting":8,"inactive_threshold":300000000000} }
            """);
        NatsDriver.Check(answer);
        return $"$JS.API.CONSUMER.MSG.NEXT.{stream}.{answer.GetProperty("name").GetString()}";
    }

    private static string Pull(string subject, int partition)
    {
        var body = string.Create(CultureInfo.InvariantCulture, $"{{\"batch\":{Batch}}}");
        return string.Create(CultureInfo.InvariantCulture, $"PUB {subject} _S{partition} {body.Length}\r\n{body}\r\n");
    }
}
