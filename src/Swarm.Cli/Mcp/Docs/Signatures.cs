using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swarm.Cli.Mcp.Docs;

/// <summary>Writes types and members as C# does, but without the nullability of reference types.</summary>
internal static class Signatures
{
    private static readonly Dictionary<Type, string> s_keywords = new()
    {
        [typeof(void)] = "void",
        [typeof(bool)] = "bool",
        [typeof(byte)] = "byte",
        [typeof(char)] = "char",
        [typeof(int)] = "int",
        [typeof(long)] = "long",
        [typeof(double)] = "double",
        [typeof(string)] = "string",
        [typeof(object)] = "object",
    };

    internal static string NameOf(Type type) => type switch
    {
        _ when s_keywords.TryGetValue(type, out string? keyword) => keyword,
        _ when Nullable.GetUnderlyingType(type) is { } value => $"{NameOf(value)}?",
        { HasElementType: true } => NameOf(type.GetElementType()!) + (type.IsArray ? "[]" : ""),
        { IsNested: true, IsGenericParameter: false } => $"{NameOf(type.DeclaringType!)}.{type.Name}",
        _ => type.Name.Split('`')[0] + ListOf(type.GetGenericArguments()),
    };

    internal static string Of(MemberInfo member)
    {
        string owner = NameOf(member.DeclaringType!);
        return member switch
        {
            ConstructorInfo constructor => $"new {owner}({ListOf(constructor.GetParameters())})",
            MethodInfo { Name: "op_Implicit" } cast =>
                $"implicit operator {NameOf(cast.ReturnType)}({ListOf(cast.GetParameters())})",
            MethodInfo method => $"{Static(method.IsStatic)}{NameOf(method.ReturnType)} {owner}.{method.Name}"
                + $"{ListOf(method.GetGenericArguments())}({ListOf(method.GetParameters())})",
            PropertyInfo property when property.GetIndexParameters() is [_, ..] keys =>
                $"{NameOf(property.PropertyType)} {owner}[{ListOf(keys)}]",
            PropertyInfo property => $"{Static(property.GetAccessors()[0].IsStatic)}{NameOf(property.PropertyType)} "
                + $"{owner}.{property.Name} {{ get; {SetterOf(property)}}}",
            FieldInfo { DeclaringType.IsEnum: false } field =>
                $"{Static(field.IsStatic)}{NameOf(field.FieldType)} {owner}.{field.Name}",
            _ => $"{owner}.{member.Name}",
        };
    }

    private static string Static(bool isStatic) => isStatic ? "static " : "";

    private static string SetterOf(PropertyInfo property) => property.GetSetMethod() switch
    {
        null => "",
        var setter when setter.ReturnParameter.GetRequiredCustomModifiers().Length > 0 => "init; ",
        _ => "set; ",
    };

    private static string ListOf(Type[] types) =>
        types.Length == 0 ? "" : $"<{string.Join(", ", types.Select(NameOf))}>";

    private static string ListOf(ParameterInfo[] parameters) => string.Join(
        ", ", parameters.Select(one => $"{ModifierOf(one)}{NameOf(one.ParameterType)} {one.Name}{DefaultOf(one)}"));

    private static string ModifierOf(ParameterInfo parameter) => parameter switch
    {
        { IsOut: true } => "out ",
        { Position: 0 } when parameter.Member.IsDefined(typeof(ExtensionAttribute)) => "this ",
        _ when parameter.IsDefined(typeof(ParamArrayAttribute)) => "params ",
        _ when parameter.IsDefined(typeof(ParamCollectionAttribute)) => "params ",
        _ => "",
    };

    private static string DefaultOf(ParameterInfo parameter) => parameter.DefaultValue switch
    {
        _ when !parameter.HasDefaultValue => "",
        null => parameter.ParameterType.IsValueType ? " = default" : " = null",
        string text => $" = \"{text}\"",
        bool isOn => isOn ? " = true" : " = false",
        Enum value => $" = {NameOf(value.GetType())}.{value}",
        var number => $" = {number}",
    };
}
