using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;
using ClusterLog.Web.Queues;
using ClusterLog.Web.Sessions;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.JSInterop;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>One browser tab: its client, and whether anyone is looking. Used only on the circuit's synchronization context.</summary>
internal sealed class ConsoleSession(
    ClientPool clients, ILocalBroker broker, AuthenticationStateProvider authentication, NavigationManager navigation)
    : CircuitHandler, IDisposable
{
    private ClientLease? _lease;
    private TaskCompletionSource? _hidden;
    private bool _isLeaving;

    public ClusterLogClient Client => _lease is { Ended.IsCancellationRequested: false } ? _lease.Client : throw SessionStore.Ended();

    /// <summary>Translates queue names. It knows the recorded ones once the session is connected.</summary>
    public NameTranslator Names { get; private set; } = new(static _ => null);

    /// <summary>Completes when the tab is visible and connected.</summary>
    public Task Visible => _hidden?.Task ?? Task.CompletedTask;

    /// <summary>Rents the user's client. If the login has ended, sends the browser to the login page and throws.</summary>
    public async Task ConnectAsync(CancellationToken cancellationToken)
    {
        if (_lease is { Ended.IsCancellationRequested: false })
        {
            return;
        }

        try
        {
            var lease = await clients.RentAsync(CallerIdentity.Of((await authentication.GetAuthenticationStateAsync()).User), cancellationToken);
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

    [JSInvokable]
    public void SetVisible(bool isVisible)
    {
        if (isVisible)
        {
            _hidden?.SetResult();
        }

        _hidden = isVisible ? null : _hidden ?? new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public override Task OnConnectionDownAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        SetVisible(false);
        return Task.CompletedTask;
    }

    public void Dispose() => _lease?.Dispose();
}
