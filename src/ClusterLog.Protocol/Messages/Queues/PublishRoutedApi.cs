using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Publishes one message through an exchange or SNS topic. Any broker serves it.</summary>
[WireRequest<PublishRoutedResponse>(177)]
internal sealed partial record PublishRoutedRequest(RoutedMessage Message);

/// <summary>The outcome, when every copy is committed or refused.</summary>
[WireRecord]
internal sealed partial record PublishRoutedResponse(RoutedOutcome Outcome);

/// <summary>A message that the broker routes.</summary>
/// <param name="IsExchange">False for an SNS topic.</param>
/// <param name="Source">The name of the exchange or SNS topic.</param>
/// <param name="VirtualHost">Only for an exchange.</param>
/// <param name="RoutingKey">Only for an exchange.</param>
/// <param name="Headers">A JSON object in UTF-8, with the AMQP headers or SNS attributes.</param>
/// <param name="Properties">AMQP properties such as <c>content_type</c>, or SNS's such as <c>Subject</c>.</param>
[WireRecord]
internal sealed partial record RoutedMessage(
    bool IsExchange,
    string Source,
    string VirtualHost,
    string RoutingKey,
    ReadOnlyMemory<byte> Headers,
    IReadOnlyList<KeyValuePair<string, string>> Properties,
    ReadOnlyMemory<byte> Body);

/// <summary>The result of routing a message.</summary>
/// <param name="IsRouted">Whether any binding or subscription matched.</param>
/// <param name="MessageId">The id that an SNS topic gave it; otherwise empty.</param>
/// <param name="Error">A transient error of one copy. Sending the message again would repeat the others.</param>
/// <param name="Reason">The error's message.</param>
[WireRecord]
internal sealed partial record RoutedOutcome(bool IsRouted, string MessageId, ErrorCode Error, string Reason);
