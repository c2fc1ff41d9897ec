using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services;

/// <summary>Routes native clients' messages. The front ends own the rules, so the host provides it.</summary>
internal interface IRoutePublisher
{
    /// <summary>Authorizes the caller, and completes when every copy is committed or refused.</summary>
    Task<RoutedOutcome> PublishAsync(Caller caller, RoutedMessage message);
}
