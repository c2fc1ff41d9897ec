using ClusterLog.Gateways.Sessions;
using ClusterLog.Web.Api;
using ClusterLog.Web.Safety;
using ClusterLog.Web.Sessions;
using ClusterLog.Web.Ui;
using ClusterLog.Web.Ui.Layout;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace ClusterLog.Web;

/// <summary>Adds the HTTP API and the console to a web application, which must provide an <see cref="ILocalBroker"/>.</summary>
internal static class WebSetup
{
    public static void AddServices(IServiceCollection services, WebOptions options)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton(options);
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<SessionStore>(provider, options));
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<ClientPool>(provider, options));
        services.AddHostedService(static provider => provider.GetRequiredService<ClientPool>());
        ApiSetup.AddServices(services);
        if (options.HasConsole)
        {
            services.AddAntiforgery(antiforgery =>
            {
                antiforgery.Cookie.Name = $"clusterlog-csrf-{options.CookieSuffix}";
                antiforgery.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
            });
            services.Configure<KeyManagementOptions>(static keys => (keys.XmlRepository, keys.XmlEncryptor) = (new MemoryKeyRepository(), new NullXmlEncryptor()));
            ConsoleSetup.AddServices(services);
        }
    }

    public static void Map(WebApplication application)
    {
        var hasConsole = application.Services.GetRequiredService<WebOptions>().HasConsole;
        if (hasConsole)
        {
            application.UseMiddleware<UnknownAddresses>();
        }

        application.UseMiddleware<ProblemResponses>().UseMiddleware<ConnectionLimit>().UseMiddleware<BrowserGuard>().UseMiddleware<CallerAuthentication>();
        ApiSetup.Map(application);
        if (hasConsole)
        {
            application.UseAntiforgery();
            LoginEndpoints.Map(application);
            ConsoleSetup.Map(application);
        }
    }
}
