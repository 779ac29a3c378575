using System.Reflection;
using System.Xml.Linq;

namespace Swarm.Cli.Mcp.Docs;

/// <summary>The documentation comments of assemblies, from the XML files beside them.</summary>
internal sealed class XmlComments(IEnumerable<Assembly> assemblies)
{
    // The keys lack the prefix for the kind of member, such as "M:".
    private readonly ILookup<string?, XElement> _members = assemblies
        .Select(assembly => Path.ChangeExtension(assembly.Location, ".xml"))
        .SelectMany(file => XDocument.Parse(File.ReadAllText(file), LoadOptions.PreserveWhitespace)
            .Descendants("member"))
        .ToLookup(member => member.Attribute("name")?.Value[2..]);

    /// <summary>The parts of a member's comment, each as one line.</summary>
    internal IEnumerable<string> Of(MemberInfo member) => _members[IdOf(member)].Elements()
        .SelectMany(part =>
            part.Name == "inheritdoc" ? _members[part.Attribute("cref")?.Value[2..]].Elements() : [part])
        .Select(part => part.Name.LocalName switch
        {
            "param" or "typeparam" => $"- {TargetOf(part)}: {TextOf(part)}",
            "exception" => $"Throws {TargetOf(part)}: {TextOf(part)}",
            "returns" => $"Returns: {TextOf(part)}",
            _ => TextOf(part),
        });

    private static string TextOf(XElement element)
    {
        string text = string.Concat(element.Nodes().Select(node => node switch
        {
            XElement { IsEmpty: true } reference => $"`{TargetOf(reference)}`",
            XElement { Name.LocalName: "c" or "code" } code => $"`{code.Value}`",
            XElement other => TextOf(other),
            XText plain => plain.Value,
            _ => "",
        }));
        return string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
    }

    private static string? TargetOf(XElement reference) =>
        reference.FirstAttribute?.Value.Split('(')[0].Split('.')[^1].Split('`')[0];

    private static string IdOf(MemberInfo member)
    {
        if (member is Type type)
        {
            return type.FullName!.Replace('+', '.');
        }

        ParameterInfo[] parameters =
            (member as MethodBase)?.GetParameters() ?? (member as PropertyInfo)?.GetIndexParameters() ?? [];
        return $"{IdOf(member.DeclaringType!)}.{member.Name.Replace('.', '#')}"
            + (member is MethodInfo { IsGenericMethod: true } method ? $"``{method.GetGenericArguments().Length}" : "")
            + (parameters.Length > 0 ? $"({UsesOf(parameters.Select(one => one.ParameterType))})" : "")
            + (member is MethodInfo { Name: "op_Implicit" or "op_Explicit" } cast ? $"~{UseOf(cast.ReturnType)}" : "");
    }

    private static string UsesOf(IEnumerable<Type> types) => string.Join(',', types.Select(UseOf));

    private static string UseOf(Type type) => type switch
    {
        { HasElementType: true } => UseOf(type.GetElementType()!) + (type.IsArray ? "[]" : "@"),
        { IsGenericMethodParameter: true } => $"``{type.GenericParameterPosition}",
        { IsGenericTypeParameter: true } => $"`{type.GenericParameterPosition}",
        { IsGenericType: true } =>
            $"{IdOf(type.GetGenericTypeDefinition()).Split('`')[0]}{{{UsesOf(type.GetGenericArguments())}}}",
        _ => IdOf(type),
    };
}
