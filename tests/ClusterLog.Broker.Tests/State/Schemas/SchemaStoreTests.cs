using ClusterLog.Broker.Hosting.Recovery;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Schemas;

public sealed class SchemaStoreTests
{
    private static readonly MetadataSnapshot Cluster =
        MetadataSnapshot.Empty with { FeatureLevel = FeatureLevel.Schemas };

    private SchemaStore _store = SchemaStore.Empty;
    private long _changeId;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Snapshot_AfterRandomChanges_RestoresAStoreThatBehavesTheSame(int seed)
    {
        var random = new Random(seed);
        for (var step = 0; step < 300; step++)
        {
            var copy = MetadataSnapshotCodec.Decode(Encode(_store)).Schemas;
            var subject = $"s{random.Next(4)}";
            var reference = _store.SubjectOf($"s{random.Next(12)}").Latest;
            SchemaCommand command = random.Next(7) switch
            {
                < 3 => Register(subject, random.Next(6) + (6 * (reference?.Schema.Id ?? 0)), reference),
                < 6 => Delete(subject, random.Next(3) is > 0 and var number ? number : null, random.Next(2) == 0),
                _ => new AlterSchemaSettingsCommand(
                    ++_changeId, default, new(subject, new() { Normalize = true }, null)),
            };

            Assert.Equal(command.ApplyTo(copy).Error, Apply(command));
            copy = command.ApplyTo(copy).Store ?? copy;
            Assert.Equal(Encode(_store), Encode(copy));
            Assert.Equal(
                (_store.SizeBytes, _store.Referrers.Count, _store.IdsByGuid.Count),
                (copy.SizeBytes, copy.Referrers.Count, copy.IdsByGuid.Count));
        }

        Assert.NotEmpty(_store.Retired);
    }

    [Fact]
    public void Commands_Repeated_ApplyOnce()
    {
        Apply(Register("s", 1));
        var second = Register("s", 2);
        var deletion = Delete("s", SubjectVersion.Latest);

        Assert.All(
            new SchemaCommand[] { second, second, deletion, deletion }, one => Assert.Equal(default, Apply(one)));
        Assert.Equal([(1, false), (2, true)], _store.Subjects["s"].Versions.Select(one => (one.Number, one.IsDeleted)));
    }

    [Fact]
    public void Register_AfterWhatItWasCheckedAgainstChanged_Conflicts()
    {
        Apply(Register("base", 1));
        var (plain, referring) = (Register("s", 2), Register("other", 3, _store.Subjects["base"].Latest));
        Apply(Register("s", 4));
        Apply(Delete("base", null));
        Assert.Equal((RegistrationRules.Conflict, RegistrationRules.Conflict), (Apply(plain), Apply(referring)));

        plain = Register("s", 2);
        var stricter = new SchemaSettings("", new() { Compatibility = SchemaCompatibility.Full }, null);
        Apply(new AlterSchemaSettingsCommand(++_changeId, SchemaSettingsAction.UpdateConfig, stricter));
        Assert.Equal(RegistrationRules.Conflict, Apply(plain));
    }

    [Fact]
    public void Store_AtItsLimit_RefusesGrowthAndStillDeletes()
    {
        var body = new byte[1 << 20];
        var count = Enumerable.Range(0, 100).TakeWhile(n => Apply(Large(n)) == ErrorCode.None).Count();

        Assert.Equal((47, ErrorCode.SchemaRegistryFull), (count, Apply(Large(count))));
        Assert.Equal(default, Apply(Delete("s", 1)));
        Assert.Equal(default, Apply(Delete("s", 1, isPermanent: true)));
        Assert.Equal(default, Apply(Large(count)));

        RegisterSchemaCommand Large(int n) =>
            Register("s", n) with { Schema = Register("s", n).Schema with { Body = body } };
    }

    [Fact]
    public void Retire_BeyondTheLimit_StillProtectsTheEvictedId()
    {
        var retired = Enumerable.Range(2, SchemaStoreLimits.RetiredMax).Select(
            id => KeyValuePair.Create(id, GuidOf(id)));
        var store = (_store with { Retired = _store.Retired.AddRange(retired) }).Retire(200_000, GuidOf(0));

        Assert.Equal(SchemaStoreLimits.RetiredMax, store.Retired.Count);
        Assert.False(store.AllowsId(2, GuidOf(7)) || store.AllowsId(3, GuidOf(7)));
        Assert.True(store.AllowsId(3, GuidOf(3)) && store.AllowsId(150_000, GuidOf(7)));
    }

    [Fact]
    public void Restore_IntoARecreatedSubject_MakesTheIdResolveAndKeepsTheLatest()
    {
        Apply(Register("s", 1));
        var restore = new RestoreSchemasCommand(SchemaStoreCodec.ToArchive(_store));
        Apply(Delete("s", null));
        Apply(Delete("s", null, isPermanent: true));
        Apply(Register("s", 2));

        Assert.Equal((default, default), (Apply(restore), Apply(restore)));
        Assert.Equal(
            [(2, false), (1, true)], _store.Subjects["s"].Versions.Select(one => (one.Schema.Id, one.IsDeleted)));
    }

    [Fact]
    public void Recovery_OfALostMajority_SkipsTheIdsThatMayHaveBeenAssigned()
    {
        Apply(Register("s", 1));
        var before = Cluster with { Schemas = _store };
        _store = RecoveredMetadata.Build(before, [], 7, new(9), [], static (_, _, _, offset) => offset).Schemas;

        Apply(Register("s", 2));
        Assert.Equal([1, 2 + SchemaStoreLimits.IdGap], _store.ById.Keys.Order());
    }

    [Fact]
    public void AclOnASubject_EvenByATenant_NeedsTheRegistrysLevel()
    {
        var acl = new AclEntry("User:a", AclResourceType.Subject, "s", AclOperation.Read);
        var command = new AlterSecurityCommand(1, new(SecurityAction.AddAcls) { Acls = [acl] });

        Assert.Equal(FeatureLevel.Schemas, FeatureGate.Needed(command with { TenantAdministrator = "a" }).Level);
    }

    [Fact]
    public void Lookups_OfTheProducePath_DoNotAllocate()
    {
        Apply(Register("s", 1));
        var guid = GuidOf(1);

        Assert.Equal(0, Enumerable.Range(0, 5).Min(_ => Allocated()));

        long Allocated()
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var isRight = _store.FindVersion("s", _store.Find(1)!) is not null
                && _store.FindVersion("other", _store.Find(guid)!) is null;
            return isRight ? GC.GetAllocatedBytesForCurrentThread() - before : -1;
        }
    }

    private static Guid GuidOf(int content) => new(content, 1, 0, new byte[8]);

    private static byte[] Encode(SchemaStore store) =>
        MetadataSnapshotCodec.Encode(Cluster with { Schemas = store }).ToArray();

    private ErrorCode Apply(SchemaCommand command)
    {
        var outcome = command.ApplyTo(_store);
        _store = outcome.Store ?? _store;
        return outcome.Error;
    }

    private DeleteSchemasCommand Delete(string subject, int? number, bool isPermanent = false) =>
        new(++_changeId, subject, number, isPermanent);

    private RegisterSchemaCommand Register(string subject, int content, StoredVersion? reference = null)
    {
        var guid = reference is null
            ? GuidOf(content)
            : new(content, (short)reference.Subject[1], (short)reference.Number, new byte[8]);
        SchemaReference[] references = reference is null ? [] : [new("r", reference.Subject, reference.Number)];
        Guid[] dependencies = reference is null ? [] : [reference.Schema.Guid];
        var schema = new PackedSchema(0, guid, SchemaFormat.Avro, references, dependencies, 0, 0, default);
        return new(subject, schema, 0, RegistrationRules.Fingerprint(_store, subject));
    }
}
