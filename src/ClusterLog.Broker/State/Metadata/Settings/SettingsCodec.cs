using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The stored form of settings and their changes, in metadata commands and snapshots: one array of the table's groups.
/// It ends with the last group that has a value other than the default, so brokers of earlier versions can read
/// whatever does not use a newer setting. A reader skips fields that it does not know.
/// A change has nil for each setting that it does not name, and has no fields for most read-only settings.
/// </summary>
internal sealed class SettingsCodec<TOwner>(TOwner defaults, SettingGroup<TOwner>[] groups)
{
    private readonly SettingGroup<TOwner>[] _changeGroups = [.. groups.Where(static group => group.IsInChanges)];

    public void Write(ref WireWriter writer, TOwner settings) => Write(ref writer, groups, settings, named: null);

    public void Write(ref WireWriter writer, SettingsChange<TOwner> change) =>
        Write(ref writer, _changeGroups, change.Values, change.Named);

    public TOwner Read(ref WireReader reader) => Read(ref reader, groups, named: null);

    public TChange ReadChange<TChange>(ref WireReader reader)
        where TChange : SettingsChange<TOwner>, new()
    {
        var named = ImmutableHashSet.CreateBuilder<SettingDescriptor<TOwner>>();
        return new TChange { Values = Read(ref reader, _changeGroups, named), Named = named.ToImmutable() };
    }

    // Here and below, "named" holds the settings of a change, and is null for complete settings.
    private void Write(
        ref WireWriter writer,
        ReadOnlySpan<SettingGroup<TOwner>> layout,
        TOwner values,
        ImmutableHashSet<SettingDescriptor<TOwner>>? named)
    {
        while (layout.Length > 1 && !HasValue(layout[^1], values, named))
        {
            layout = layout[..^1];
        }

        writer.WriteArrayHeader(CountFields(layout));
        foreach (var group in layout)
        {
            if (named is not null && group.IsNilIfUnchanged && !HasValue(group, values, named))
            {
                writer.WriteNil();
                continue;
            }

            if (group.IsNested)
            {
                writer.WriteArrayHeader(group.Settings.Length);
            }

            foreach (var setting in group.Settings)
            {
                if ((named is not null || group.HasNilForDefault) && !HasValue(setting, values, named))
                {
                    writer.WriteNil();
                }
                else
                {
                    setting.Write(ref writer, values);
                }
            }
        }
    }

    private TOwner Read(
        ref WireReader reader,
        SettingGroup<TOwner>[] layout,
        ImmutableHashSet<SettingDescriptor<TOwner>>.Builder? named)
    {
        var (values, count, known) = (defaults, reader.ReadArrayHeader(), 0);
        WireArray.Require(ref reader, count, layout[0].FieldCount);
        foreach (var group in layout)
        {
            if (known + group.FieldCount > count)
            {
                break;
            }

            known += group.FieldCount;
            if (named is not null && group.IsNilIfUnchanged && reader.TryReadNil())
            {
                continue;
            }

            var groupCount = group.IsNested ? reader.ReadArrayHeader() : group.Settings.Length;
            WireArray.Require(ref reader, groupCount, group.Settings.Length);
            foreach (var setting in group.Settings)
            {
                if ((named is null && !group.HasNilForDefault) || !reader.TryReadNil())
                {
                    values = setting.Read(ref reader, values);
                    named?.Add(setting);
                }
            }

            WireArray.SkipFields(ref reader, groupCount - group.Settings.Length);
        }

        WireArray.SkipFields(ref reader, count - known);
        return values;
    }

    private static int CountFields(ReadOnlySpan<SettingGroup<TOwner>> layout)
    {
        var count = 0;
        foreach (var group in layout)
        {
            count += group.FieldCount;
        }

        return count;
    }

    private bool HasValue(SettingGroup<TOwner> group, TOwner values, ImmutableHashSet<SettingDescriptor<TOwner>>? named)
    {
        foreach (var setting in group.Settings)
        {
            if (HasValue(setting, values, named))
            {
                return true;
            }
        }

        return false;
    }

    private bool HasValue(
        SettingDescriptor<TOwner> setting, TOwner values, ImmutableHashSet<SettingDescriptor<TOwner>>? named) =>
        named?.Contains(setting) ?? setting.Differs(values, defaults);
}
