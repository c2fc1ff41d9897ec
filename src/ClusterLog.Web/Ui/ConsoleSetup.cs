using ClusterLog.Web.Ui.Cluster;
using ClusterLog.Web.Ui.Controls;
using ClusterLog.Web.Ui.Layout;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using MudBlazor.Services;

namespace ClusterLog.Web.Ui;

/// <summary>Hosts the console: Blazor Server with MudBlazor.</summary>
internal static class ConsoleSetup
{
    /// <summary>The largest browser event, such as an edited record. A larger one closes the connection, and the page reconnects.</summary>
    private const int MessageBytesMax = 4 << 20;

    public static void AddServices(IServiceCollection services)
    {
        services.AddRazorComponents()
            .AddInteractiveServerComponents(static circuits =>
            {
                // A page whose state is gone reloads from its address.
                circuits.DisconnectedCircuitMaxRetained = 8;
                circuits.DisconnectedCircuitRetentionPeriod = TimeSpan.FromMinutes(1);
                circuits.PersistedCircuitInMemoryMaxRetained = 0;
            })
            .AddHubOptions(static hub =>
            {
                hub.MaximumReceiveMessageSize = MessageBytesMax;

                // console.js reports a broker that misses three pings.
                hub.KeepAliveInterval = TimeSpan.FromSeconds(5);
            });
        services.AddMudServices(static mud =>
        {
            mud.SnackbarConfiguration.PositionClass = Defaults.Classes.Position.BottomCenter;
            mud.SnackbarConfiguration.ShowTransitionDuration = mud.SnackbarConfiguration.HideTransitionDuration = 150;
        });
        services.AddScoped<ConsoleSession>();
        services.AddScoped<CircuitHandler>(static provider => provider.GetRequiredService<ConsoleSession>());
        services.AddScoped<ClusterMonitor>();
    }

    public static void Map(WebApplication application)
    {
        application.MapGet("/assets/{name}", EmbeddedAssets.ServeAsync);
        application.MapRazorComponents<App>().AddInteractiveServerRenderMode(static server =>
        {
            // Compressing secrets together with text that others wrote would leak them through message sizes.
            server.DisableWebSocketCompression = true;
            server.ContentSecurityFrameAncestorsPolicy = null;
        });
    }
}
