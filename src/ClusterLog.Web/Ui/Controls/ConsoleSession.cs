using ClusterLog.Client;
using ClusterLog.Gateways.Responses;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;
using ClusterLog.Web.Queues;
using ClusterLog.Web.Records;
using ClusterLog.Web.Sessions;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.JSInterop;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>One browser tab: its client, and whether anyone is looking. Used only on the circuit's synchronization context.</summary>
internal sealed class ConsoleSession(
    ClientPool clients,
    ResponseBudget responses,
    ILocalBroker broker,
    AuthenticationStateProvider authentication,
    NavigationManager navigation)
    : CircuitHandler, IDisposable
{
    private ClientLease? _lease;
    private IDisposable? _counted;
    private TaskCompletionSource? _hidden;
    private bool _isLeaving;
    private bool _isDown;

    public ClusterLogClient Client => _lease is { Ended.IsCancellationRequested: false } ? _lease.Client : throw SessionStore.Ended();

    /// <summary>Call it once connected.</summary>
    public GatewayCaller Caller => _lease!.Caller;

    /// <summary>Translates queue names. It knows the recorded ones once the session is connected.</summary>
    public NameTranslator Names { get; private set; } = new(static _ => null);

    /// <summary>Completes when the tab is visible and connected.</summary>
    public Task Visible => _hidden?.Task ?? Task.CompletedTask;

    /// <summary>Rents the user's client. If the login has ended, sends the browser to the login page and throws.</summary>
    public async Task ConnectAsync(CancellationToken cancellationToken)
    {
        // A tab counts as one connection of its user.
        var caller = CallerIdentity.Of((await authentication.GetAuthenticationStateAsync()).User);
        cancellationToken.ThrowIfCancellationRequested();
        _counted ??= _isDown ? null : broker.CountConnection(caller.Session.User);
        if (_lease is { Ended.IsCancellationRequested: false })
        {
            return;
        }

        try
        {
            var lease = await clients.RentAsync(caller, cancellationToken);
            _lease?.Dispose();
            (_lease, Names) = (lease, LocalQueueNames.For(broker, lease.Caller));
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AuthenticationRequired && !_isLeaving)
        {
            _isLeaving = true;
            navigation.NavigateTo(LoginEndpoints.UrlOf("expired", "/" + navigation.ToBaseRelativePath(navigation.Uri)), forceLoad: true);
            throw;
        }
    }

    /// <summary>
    /// Whether to offer what needs a right on the cluster. Trying it instead would audit a denial. A broker that is
    /// starting does not know the ACLs, and offers everything.
    /// </summary>
    public async Task<bool> MayUseClusterAsync(AclOperation operation)
    {
        var caller = CallerIdentity.Of((await authentication.GetAuthenticationStateAsync()).User);
        return !broker.IsServing || broker.Allows(caller, AclResourceType.Cluster, SecurityNames.Any, operation);
    }

    /// <summary>Whether a wildcard rule lets the user describe the type. Call it once connected.</summary>
    public bool MayDescribeAll(AclResourceType type) =>
        broker.Allows(_lease!.Caller, type, SecurityNames.Any, AclOperation.Describe);

    /// <summary>Whether the user may describe any name of the type. Call it once connected.</summary>
    public bool MayDescribeAny(AclResourceType type) => broker.AllowsAny(_lease!.Caller, type, AclOperation.Describe);

    /// <summary>Its reads share the API's budget for responses. It holds nothing between them.</summary>
    public TopicReader OpenReader(string topic, Guid topicId = default) =>
        new(Client, responses.Open(Caller.BudgetOwner), topic, topicId);

    /// <summary>The link that copies a topic, or null. Pass only topics that the user can see.</summary>
    public string? MirrorLinkOf(string topic) => broker.MirrorLinkOf(topic);

    /// <summary>The link that keeps a queue's dead letters from being redriven or purged; null for none.</summary>
    public string? MirrorLinkOfLetters(SubscriptionDescription queue) =>
        LinkOfAll(queue.Partitions.Select(static one => one.Topic)) ?? LinkOfAll(queue.LetterTopics);

    [JSInvokable]
    public void SetVisible(bool isVisible)
    {
        if (isVisible)
        {
            _hidden?.SetResult();
        }

        _hidden = isVisible ? null : _hidden ?? new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public override Task OnConnectionUpAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        _isDown = false;
        return Task.CompletedTask;
    }

    public override Task OnConnectionDownAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        SetVisible(false);
        ReleaseQuota();
        return Task.CompletedTask;
    }

    public void Dispose()
    {
        ReleaseQuota();
        _lease?.Dispose();
    }

    private void ReleaseQuota()
    {
        _counted?.Dispose();
        (_counted, _isDown) = (null, true);
    }

    private string? LinkOfAll(IEnumerable<string> topics) =>
        topics.Select(MirrorLinkOf).ToList() is [var first, ..] links && !links.Contains(null) ? first : null;
}
