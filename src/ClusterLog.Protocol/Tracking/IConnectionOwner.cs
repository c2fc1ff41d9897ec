namespace ClusterLog.Protocol.Tracking;

/// <summary>The front end's side of a <see cref="TrackedConnection"/>. Any thread may call it.</summary>
internal interface IConnectionOwner
{
    /// <summary>Null before the login, and for the brokers' own clients. Such a connection is not listed.</summary>
    ClientIdentity? Identity { get; }

    /// <summary>The uses that last without further requests, such as an AMQP consumer.</summary>
    IEnumerable<ResourceUse> OpenUses => [];

    /// <summary>Begins to close the connection, and tells the client why if the protocol can.</summary>
    void Close(string reason);
}
