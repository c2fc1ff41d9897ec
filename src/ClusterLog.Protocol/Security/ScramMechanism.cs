namespace ClusterLog.Protocol.Security;

/// <summary>The hash function of SCRAM. The numbers are Kafka's.</summary>
public enum ScramMechanism : byte
{
    /// <summary>SCRAM-SHA-256.</summary>
    Sha256 = 1,

    /// <summary>SCRAM-SHA-512.</summary>
    Sha512 = 2,
}
