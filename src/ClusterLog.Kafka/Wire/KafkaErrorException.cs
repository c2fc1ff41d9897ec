namespace ClusterLog.Kafka.Wire;

/// <summary>A failure that the translation itself finds, with the code that the client gets.</summary>
internal sealed class KafkaErrorException(KafkaError error, string message) : Exception(message)
{
    public KafkaError Error => error;
}
