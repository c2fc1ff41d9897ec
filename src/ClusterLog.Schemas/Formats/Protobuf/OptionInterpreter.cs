using System.Text;
using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Fills in the options that <see cref="TextParser"/> has read.</summary>
internal sealed class OptionInterpreter(TypeSet types)
{
    private readonly List<(Site Site, List<OptionText> Options)> _custom = [];

    public HashSet<MessageOptions> ExplicitEntries { get; } = [];

    public void ApplyStandard(FileDescriptorProto file, Dictionary<object, List<OptionText>> written)
    {
        foreach (var site in FindSites(file))
        {
            if (site.Options is null || !written.TryGetValue(site.Options, out var options))
            {
                continue;
            }

            // descriptor.proto no longer has this option, but older files do.
            options.RemoveAll(option => option.SimpleName == "php_generic_services");
            if (site.Field is { } field)
            {
                options.RemoveAll(option => TryApplyToField(field, option, file.Syntax));
                field.Options = options.Count > 0 ? field.Options : null;
            }

            Apply(site, options.Where(option => !option.IsCustom));
            _custom.Add((site, options.FindAll(option => option.IsCustom)));
            if (site.Options is MessageOptions { MapEntry: true } entry && options.Count > 0)
            {
                ExplicitEntries.Add(entry);
            }
        }
    }

    /// <summary>
    /// Keeps an option uninterpreted if its extension is unknown. Confluent's registry accepts those, and Kafka Connect
    /// writes them without the import.
    /// </summary>
    public void ApplyCustom()
    {
        foreach (var (site, options) in _custom)
        {
            var byKnown = options.ToLookup(option => option.Path is not [{ IsExtension: true } first, ..]
                || types.Resolve(site.Scope, first.Name).Any(symbol => symbol.Definition is Field));
            Apply(site, byKnown[true]);
            site.Uninterpreted!.AddRange(byKnown[false].Select(ToUninterpreted));
        }
    }

    private static IEnumerable<Site> FindSites(FileDescriptorProto file)
    {
        yield return new(file.Package, file.Options, file.Options?.UninterpretedOptions);
        foreach (var service in file.Services)
        {
            yield return new(file.Package, service.Options, service.Options?.UninterpretedOptions);
            foreach (var options in service.Methods.Select(method => method.Options))
            {
                yield return new(file.Package, options, options?.UninterpretedOptions);
            }
        }

        foreach (var site in Declarations.Of(file).SelectMany(FindSites))
        {
            yield return site;
        }
    }

    private static IEnumerable<Site> FindSites(Declarations scope)
    {
        var name = scope.Scope;
        var message = scope.Message ?? new();
        return
        [
            new(name, message.Options, message.Options?.UninterpretedOptions),
            .. message.OneofDecls.Select(one => new Site(name, one.Options, one.Options?.UninterpretedOptions)),
            .. message.ExtensionRanges.Select(one => new Site(name, one.Options, one.Options?.UninterpretedOptions)),
            .. scope.Enums.Select(one => new Site(name, one.Options, one.Options?.UninterpretedOptions)),
            .. scope.Enums.SelectMany(type => type.Values)
                .Select(one => new Site(name, one.Options, one.Options?.UninterpretedOptions)),
            .. scope.Fields.Concat(scope.Extensions)
                .Select(one => new Site(name, one.Options, one.Options?.UninterpretedOptions, one)),
        ];
    }

    /// <summary>Two options are stored in the field's descriptor instead of its options.</summary>
    private static bool TryApplyToField(FieldDescriptorProto field, OptionText option, string syntax)
    {
        var value = new TokenCursor(option.Value);
        switch (option.SimpleName)
        {
            case "json_name":
                field.JsonName = Encoding.UTF8.GetString(value.TakeString());
                return true;
            case "default":
                field.DefaultValue = syntax == "proto3"
                    ? throw value.Current.Error("proto3 has no default values")
                    : ReadDefault(field, value);
                return true;
            default:
                return false;
        }
    }

    private static string ReadDefault(FieldDescriptorProto field, TokenCursor value) => field.type switch
    {
        _ when field.TypeName.Length > 0 => value.TakeWord(),
        FieldType.TypeString => Encoding.UTF8.GetString(value.TakeString()),
        FieldType.TypeBytes => Literals.Quote(value.TakeString(), isText: false)[1..^1],
        _ => Literals.ParseNumber(field.type, value.Current.Text) is { } bits
            ? Literals.FormatNumber(field.type, bits)
            : throw value.Current.Error($"the default is not a valid {Scalars.Keyword(field.type)}"),
    };

    private static UninterpretedOption ToUninterpreted(OptionText option)
    {
        var result = new UninterpretedOption();
        foreach (var part in option.Path)
        {
            result.Names.Add(new() { name_part = part.Name, IsExtension = part.IsExtension });
        }

        var value = new TokenCursor(option.Value);
        if (value.Current.IsString)
        {
            result.StringValue = value.TakeString();
        }
        else if (value.Is("{"))
        {
            result.AggregateValue = JoinTokens(option.Value[1..^1]);
        }
        else
        {
            result.IdentifierValue = JoinTokens(option.Value);
        }

        return result;
    }

    private static string JoinTokens(IEnumerable<Token> tokens) =>
        string.Concat(tokens.Select(token => token.Text is ":" or "," ? token.Text : " " + token.Text)).TrimStart();

    private void Apply(Site site, IEnumerable<OptionText> options)
    {
        OptionEncoder? encoder = null;
        foreach (var option in options)
        {
            encoder ??= new OptionEncoder(types, site.Scope);
            encoder.Write(DescriptorCodec.TypeOf(site.Options!), option);
        }

        if (encoder is not null)
        {
            DescriptorCodec.Merge(encoder.Written, site.Options!);
        }
    }

    /// <summary>A declaration's options. The library's option classes share no public interface.</summary>
    private sealed record Site(
        string Scope,
        object? Options,
        List<UninterpretedOption>? Uninterpreted,
        FieldDescriptorProto? Field = null);
}
