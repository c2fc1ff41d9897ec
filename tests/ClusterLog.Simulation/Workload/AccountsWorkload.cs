using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// Changes accounts one step at a time through random brokers, and resends old steps as delayed retries.
/// Checks <see cref="Invariant.AccountsMatchHistory"/> on every broker after every turn.
/// </summary>
internal sealed class AccountsWorkload(World world) : IWorkload
{
    private const int Steps = 40;
    private const string User = "ann";
    private static readonly AclEntry Acl = new("Role:ops", AclResourceType.Topic, "t", AclOperation.Read);

    private static readonly (SecurityChange Change, (bool Exists, bool MayRead, long? Limit, int Keys) After)[] Cycle =
    [
        (new(SecurityAction.CreateUser, User) { Roles = ["ops"] }, (true, false, null, 0)),
        (new(SecurityAction.AddAcls) { Acls = [Acl] }, (true, true, null, 0)),
        (new(SecurityAction.RevokeRoles, User) { Roles = ["ops"] }, (true, false, null, 0)),
        (new(SecurityAction.SetQuota, User) { Quota = new(7) }, (true, false, 7, 0)),
        (new(SecurityAction.GrantRoles, User) { Roles = ["ops"] }, (true, true, 7, 0)),
        (new(SecurityAction.RemoveAcls) { Acls = [Acl] }, (true, false, 7, 0)),
        (new(SecurityAction.CreateAccessKey, User) { KeyId = "a", KeySecret = "secret" }, (true, false, 7, 1)),
        (new(SecurityAction.CreateAccessKey, User) { KeyId = "b", KeySecret = "secret" }, (true, false, 7, 2)),
        (new(SecurityAction.DeleteAccessKey) { KeyId = "a" }, (true, false, 7, 1)),
        (new(SecurityAction.DeleteUser, User), (false, false, null, 0)),
    ];

    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 0);
    private int _acknowledged;

    public void Start(World _) => Advance();

    public void OnStep(SimulatedBroker broker)
    {
        var state = StateOf(broker);
        var steps = state.RecentChanges.Length;
        var found = (state.Users.ContainsKey(User), state.Allows(User, "::1", Acl.ResourceType, "t", Acl.Operation), state.QuotaOf(User).ProduceBytesPerSecond, state.AccessKeys.Count);
        var expected = steps == 0 ? default : Cycle[(steps - 1) % Cycle.Length].After;
        if (found != expected || state.RecentChanges.LastOrDefault() != steps)
        {
            throw new ViolationException(
                nameof(Invariant.AccountsMatchHistory),
                $"broker {broker.Id} after steps {string.Join(',', state.RecentChanges)}: expected {expected}, found {found}");
        }
    }

    public string? MissingForLiveness(World _) =>
        _acknowledged == Steps && world.Brokers.All(static broker => StateOf(broker).RecentChanges.Length == Steps)
            ? null
            : $"{_acknowledged} of {Steps} account changes are acknowledged, and not every broker has all";

    private static SecuritySnapshot StateOf(SimulatedBroker broker) => broker.Life?.Metadata.Snapshot.Security ?? SecuritySnapshot.Empty;

    private void Advance() => Send(_acknowledged, isDone =>
    {
        if (isDone)
        {
            Send(_random.Next(0, ++_acknowledged), static _ => { });
        }

        if (_acknowledged < Steps)
        {
            world.After(world.IsHealed ? 100 * WorldSettings.Millisecond : world.Settings.SafetyTime / Steps, Advance);
        }
    });

    private void Send(int step, Action<bool> onEnd) => world.Clients.Call(
        _random.Next(1, world.Brokers.Count + 1), (broker, call) => Serve(broker.Life!, call, step, onEnd), () => onEnd(false));

    private static async void Serve(BrokerLife life, ClientCall call, int step, Action<bool> onEnd)
    {
        try
        {
            life.RequireLevel(FeatureLevel.Gateways);
            var command = new AlterSecurityCommand(step + 1, Cycle[step % Cycle.Length].Change);
            await life.MetadataService.ChangeAsync(command, CancellationToken.None);
            call.Answer(() => onEnd(true));
        }
        catch (BrokerException)
        {
            call.Answer(() => onEnd(false));
        }
    }
}
