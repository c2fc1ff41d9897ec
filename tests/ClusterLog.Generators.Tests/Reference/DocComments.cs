using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.Tests.Reference;

/// <summary>Converts XML documentation to Markdown for the pages in docs/reference/protocol.</summary>
internal sealed class DocComments(Compilation compilation)
{
    public const string Folder = "docs/reference/protocol";

    /// <summary>The summary on one line; empty if there is none. A record's parameter documents its property.</summary>
    public string Of(ISymbol symbol)
    {
        var element = Parse(symbol.ContainingType)?.Elements("param")
            .FirstOrDefault(parameter => (string?)parameter.Attribute("name") == symbol.Name)
            ?? Parse(symbol)?.Element("summary");
        return element is null ? "" : Regex.Replace(Content(element), @"\s+", " ").Trim();
    }

    private static XElement? Parse(ISymbol? symbol) => symbol?.GetDocumentationCommentXml() is { Length: > 0 } xml
        ? XElement.Parse(xml, LoadOptions.PreserveWhitespace)
        : null;

    private string Content(XElement element) => string.Concat(element.Nodes().Select(Markdown));

    private string Markdown(XNode node) => node switch
    {
        XText text => text.Value,
        XElement { Name.LocalName: "c" } code => $"`{code.Value}`",
        XElement { Name.LocalName: "b" } bold => $"**{Content(bold)}**",
        XElement link when (string?)link.Attribute("href") is { } path =>
            $"[{Content(link)}]({Path.GetRelativePath(Folder, path).Replace('\\', '/')})",
        XElement link when (string?)link.Attribute("cref") is { } id => Member(id),
        _ => throw new NotSupportedException($"The protocol reference cannot show {node}."),
    };

    // Readers of the reference do not see C#: a constant becomes its value, and a property its field's name.
    private string Member(string id) => DocumentationCommentId.GetFirstSymbolForDeclarationId(id, compilation) switch
    {
        IFieldSymbol { IsConst: true, Type.TypeKind: not TypeKind.Enum } constant => $"{constant.ConstantValue}",
        IPropertySymbol property => $"`{property.Name.CamelCase()}`",
        _ => $"`{id.Split('.')[^1]}`",
    };
}
