namespace ClusterLog.Protocol.Routing;

/// <summary>A message, as exchanges see it.</summary>
internal interface IRoutedMessage
{
    /// <summary>Whether it stands for any message, so that an exchange that picks one binding yields all.</summary>
    bool IsWildcard => false;

    /// <summary>Differs between messages, and stays the same when one is routed again.</summary>
    long Nonce { get; }

    /// <summary>Whether a header equals an AMQP field value. The type <c>V</c> matches any value.</summary>
    bool Has(string name, char type, ReadOnlyMemory<byte> value);

    /// <summary>A header as records store it, with numbers as text. Empty if it is absent.</summary>
    ReadOnlyMemory<byte> HeaderText(string name);

    /// <summary>One of <see cref="ExchangeTypes.HashProperties"/>, in the same form.</summary>
    ReadOnlyMemory<byte> PropertyText(string name);
}
