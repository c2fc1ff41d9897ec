using Confluent.Kafka;

namespace ClusterLog.Chaos.Workloads.Kafka;

/// <summary>The connection settings and the log file that a run's librdkafka clients share. Thread safe.</summary>
internal sealed class KafkaClients(ClientConfig connection, string logFile)
{
    private readonly Lock _lock = new();

    public ClientConfig Configure(string name) => new(connection.ToDictionary())
    {
        ClientId = name,
        Debug = Environment.GetEnvironmentVariable("KAFKA_DEBUG"),

        // The topic grows during the run, and the default is five minutes.
        TopicMetadataRefreshIntervalMs = 10_000,
    };

    public void Log(RunContext run, string name, string message)
    {
        lock (_lock)
        {
            File.AppendAllText(logFile, $"[{run.History.Now() / 1e6,8:F3}] {name}: {message}\n");
        }
    }

    /// <summary>A fatal error fails the run. The client recovers from the others.</summary>
    public void OnError(RunContext run, string name, Error error)
    {
        Log(run, name, $"{error.Code}: {error.Reason}");
        if (error.IsFatal)
        {
            run.NoteFailure(name, new KafkaException(error));
        }
    }
}
