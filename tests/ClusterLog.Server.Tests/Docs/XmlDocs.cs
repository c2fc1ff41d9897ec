using System.Xml.Linq;

namespace ClusterLog.Server.Tests.Docs;

/// <summary>The XML documentation of one type's constants, as Markdown.</summary>
internal sealed class XmlDocs(Type type)
{
    private readonly XDocument _document = XDocument.Load(
        Path.ChangeExtension(type.Assembly.Location, ".xml"), LoadOptions.PreserveWhitespace);

    /// <summary>The text of an element, such as "summary", of the constant with this value; empty if it has none.</summary>
    public string Of(object value, string element)
    {
        var field = type.GetFields().Single(field => field.IsLiteral && value.Equals(field.GetValue(null)));
        var member = _document.Descendants("member")
            .Single(member => member.Attribute("name")?.Value == $"F:{type.FullName}.{field.Name}");
        var text = string.Concat(member.Elements(element).Nodes().Select(node => node switch
        {
            XText plain => plain.Value,
            XElement code => $"`{code.Attribute("cref")?.Value.Split('.')[^1] ?? code.Value}`",
            _ => "",
        }));
        return string.Join(' ', text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
    }
}
