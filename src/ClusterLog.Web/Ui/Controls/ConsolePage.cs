using ClusterLog.Client;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Components;
using MudBlazor;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>
/// A page or panel that polls the cluster as the logged-in user. It loads at once when its parameters are set, and pauses while the
/// browser tab is hidden. Another path or <c>name</c> parameter creates a new instance; other query parameters do not.
/// </summary>
public abstract class ConsolePage : ComponentBase, IAsyncDisposable
{
    private readonly CancellationTokenSource _closed = new();
    private TaskCompletionSource _refresh = new();
    private Task? _polling;

    /// <summary>Whether a load has succeeded.</summary>
    internal bool IsLoaded { get; private set; }

    /// <summary>Why the last load failed, or null.</summary>
    internal Exception? LoadError { get; private set; }

    [Inject]
    internal ConsoleSession Session { get; set; } = null!;

    [Inject]
    internal NavigationManager Navigation { get; set; } = null!;

    [Inject]
    internal IDialogService Dialogs { get; set; } = null!;

    [Inject]
    internal ISnackbar Snackbar { get; set; } = null!;

    [Inject]
    internal TimeProvider Time { get; set; } = null!;

    /// <summary>The user's client. Available from the first <see cref="LoadAsync"/> on.</summary>
    protected ClusterLogClient Client => Session.Client;

    /// <summary>Cancelled when the user leaves the page.</summary>
    protected CancellationToken Closed => _closed.Token;

    /// <summary>The pause between loads. <see cref="Timeout.InfiniteTimeSpan"/> loads only on <see cref="Refresh"/>.</summary>
    protected virtual TimeSpan PollInterval => TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);

        // The source has no timer and is left undisposed: event handlers that are still running read its token.
        await _closed.CancelAsync();
        await (_polling ?? Task.CompletedTask);
    }

    /// <summary>Loads again now, or right after the load in progress.</summary>
    internal void Refresh() => _refresh.TrySetResult();

    /// <summary>The text with the given names of queues. Links and calls take stored names.</summary>
    internal string Display(string? text) => Session.Names.Show(text ?? "");

    /// <summary>Reads what the page shows. Calls never overlap. <see cref="PageFrame"/> displays an exception.</summary>
    protected abstract Task LoadAsync(CancellationToken cancellationToken);

    /// <inheritdoc/>
    public override async Task SetParametersAsync(ParameterView parameters)
    {
        parameters.SetParameterProperties(this);
        if (_polling is not null)
        {
            // Blazor may be enumerating the components that have query parameters, and throws if a render adds one.
            await Task.Yield();
        }

        await base.SetParametersAsync(ParameterView.Empty);
        Refresh();
        _polling ??= PollAsync();
    }

    /// <summary>Runs a user's action, shows its outcome and reloads the page.</summary>
    /// <returns>Whether it succeeded.</returns>
    protected async Task<bool> RunAsync(Func<Task> action, string? successText = null)
    {
        try
        {
            await action();
            if (successText is not null)
            {
                Snackbar.Add(Display(successText), Severity.Success);
            }

            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
        catch (Exception error) when (Failure.IsExpected(error))
        {
            var text = Display(Failure.Describe(error));
            Snackbar.Add(text, Severity.Error, static options => options.RequireInteraction = true);
            return false;
        }
        finally
        {
            Refresh();
        }
    }

    /// <summary>Asks the user to type <paramref name="name"/> before a destructive action, such as "Delete topic".</summary>
    protected async Task<bool> ConfirmByNameAsync(string action, string name, string? consequence = null)
    {
        var parameters = new DialogParameters<ConfirmByName>
        {
            { dialog => dialog.Name, Display(name) },
            { dialog => dialog.StoredName, name },
            { dialog => dialog.Consequence, Display(consequence) },
        };
        var shown = await Dialogs.ShowAsync<ConfirmByName>(action, parameters);
        return await shown.Result is { Canceled: false };
    }

    /// <summary>Puts page state in the address, so that it can be linked. Null or empty removes the parameter.</summary>
    protected void SetQuery(string name, string? value) =>
        Navigation.NavigateTo(Navigation.GetUriWithQueryParameter(name, string.IsNullOrEmpty(value) ? null : value), replace: true);

    private async Task PollAsync()
    {
        const ConfigureAwaitOptions quietly = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;
        while (!Closed.IsCancellationRequested)
        {
            _refresh = new(TaskCreationOptions.RunContinuationsAsynchronously);
            try
            {
                await Session.ConnectAsync(Closed);
                await LoadAsync(Closed);
                (IsLoaded, LoadError) = (true, null);
            }
            catch (Exception error)
            {
                // The page displays it, and the next poll tries again.
                LoadError = error;
            }

            if (Closed.IsCancellationRequested)
            {
                return;
            }

            StateHasChanged();

            // Repeating a denied request would fill the audit log.
            var pause = LoadError is ClusterLogException { Code: ErrorCode.AccessDenied } ? Timeout.InfiniteTimeSpan : PollInterval;
            await _refresh.Task.WaitAsync(pause, Time, Closed).ConfigureAwait(quietly);
            await Session.Visible.WaitAsync(Closed).ConfigureAwait(quietly);
        }
    }
}
