using System.Net;
using System.Security.Claims;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Web.Sessions;
using ClusterLog.Web.Ui.Controls;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Components.Routing;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Gateways.Tests.Web.Clusters;

/// <summary>Renders the console's pages without a browser.</summary>
/// <param name="host">The HTTP services of a broker.</param>
/// <param name="until">Waits for a condition.</param>
internal sealed class PageRenderer(IServiceProvider host, Func<Func<Task<bool>>, Task> until)
{
    public Dictionary<string, Type> Pages => (
        from route in host.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
        let page = route.Metadata.GetMetadata<ComponentTypeMetadata>()
        where page is not null
        select (route.RoutePattern.RawText!, page.Type)).ToDictionary();

    /// <summary>Returns the page after its first load, and why that failed.</summary>
    /// <remarks>It also waits for the text <paramref name="awaited"/>, from a part that loads by itself.</remarks>
    public async Task<(string Html, Exception? Error)> RenderAsync(
        string userName, string password, string url, string awaited = "")
    {
        await using var scope = host.CreateAsyncScope();
        var services = scope.ServiceProvider;
        var session = await services.GetRequiredService<SessionStore>()
            .GetAsync(IPAddress.Loopback, userName, password, TestContext.Current.CancellationToken);
        var user = new ClaimsPrincipal(new CallerIdentity(session, IPAddress.Loopback));
        ((IHostEnvironmentAuthenticationStateProvider)services.GetRequiredService<AuthenticationStateProvider>())
            .SetAuthenticationState(Task.FromResult(new AuthenticationState(user)));
        ((IHostEnvironmentNavigationManager)services.GetRequiredService<NavigationManager>())
            .Initialize("https://localhost/", "https://localhost" + url);

        ConsolePage? page = null;
        RenderFragment content = builder =>
        {
            builder.OpenComponent(0, Pages[url.Split('?')[0]]);
            builder.AddComponentReferenceCapture(1, one => page = (ConsolePage)one);
            builder.CloseComponent();
        };
        var parameters = new Dictionary<string, object?> { [nameof(LayoutView.ChildContent)] = content };
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        var dispatcher = renderer.Dispatcher;
        var root = await dispatcher.InvokeAsync(
            () => renderer.RenderComponentAsync<LayoutView>(ParameterView.FromDictionary(parameters)));
        await until(() => dispatcher.InvokeAsync(() => page is { IsLoaded: true } or { LoadError: not null }));
        await until(() =>
            dispatcher.InvokeAsync(() => root.ToHtmlString().Contains(awaited, StringComparison.Ordinal)));
        return (await dispatcher.InvokeAsync(root.ToHtmlString), page!.LoadError);
    }
}
