using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Client.Provisioning;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Server.Hosting;

/// <summary>The files of <c>dev --apply</c>. Its methods write their errors, and return false after one.</summary>
internal sealed class DevSeed(IEnumerable<string> files, IReadOnlyList<BrokerOptions> brokers, ServerConsole console)
{
    private readonly ClusterDefinition _definition =
        files.Aggregate(new ClusterDefinition(), static (all, file) => all.File(HomePath.Expand(file)));

    /// <summary>Checks what can be checked before the brokers start.</summary>
    public bool Validate()
    {
        try
        {
            _definition.Validate();
            return true;
        }
        catch (DefinitionException error)
        {
            return Report(error);
        }
    }

    public async Task<bool> ApplyAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using var client = new ClusterLogClient(DevCluster.ClientOptions(brokers, "dev-apply"));
            var options = new ApplyOptions { ReplicasMax = brokers.Count };
            var result = await _definition.ApplyAsync(client.Admin, options, cancellationToken);
            foreach (var warning in result.Warnings)
            {
                await console.Error.WriteLineAsync($"clusterlog-server: warning: {warning}");
            }

            return true;
        }
        catch (ClusterLogException error)
        {
            return Report(error);
        }
    }

    private bool Report(ClusterLogException error)
    {
        console.Error.WriteLine(error is DefinitionException ? error.Message : PrintableText.Escape(error.Message));
        console.Error.WriteLine("clusterlog-server: cannot apply the files of --apply.");
        return false;
    }
}
