using System.Globalization;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// A method, field or type of the campaign: a digest of its definition that has no token and no generated number, and
/// the members that this definition refers to.
/// </summary>
internal sealed class CodeNode
{
    private readonly StringBuilder _text = new();
    private readonly IReadOnlyCollection<Assembly> _own;

    /// <summary>Describes a member, which is not a constructed generic one.</summary>
    internal CodeNode(MemberInfo member, IReadOnlyCollection<Assembly> own)
    {
        (Member, _own) = (member, own);
        try
        {
            Define(member);
        }
        catch (Exception absent) when (absent is IOException or TypeLoadException or MissingMemberException)
        {
            // It names an optional assembly, so the rest of it cannot be read.
            IsOpaque = true;
        }

        Digest = DigestOf(_text);
    }

    /// <summary>Stands for a caller of some functions.</summary>
    internal CodeNode(IEnumerable<MethodInfo> functions, IReadOnlyCollection<Assembly> own)
    {
        _own = own;
        ReferToEach(functions);
        Digest = DigestOf(_text);
    }

    /// <summary>Null for a caller.</summary>
    internal MemberInfo? Member { get; }

    internal Digest Digest { get; }

    /// <summary>The campaign's members that it refers to, in the order of its definition.</summary>
    internal List<MemberInfo> Next { get; } = [];

    /// <summary>The instructions of a method that have a member or a literal.</summary>
    internal List<(OpCode Code, object Operand)> Instructions { get; } = [];

    /// <summary>Whether it may run code that it does not name.</summary>
    internal bool IsOpaque { get; private set; }

    /// <summary>Whether it names a package or a native library.</summary>
    internal bool UsesPackage { get; private set; }

    /// <summary>Whether it asks for the folder of the build, whose data files it may then read.</summary>
    internal bool ReadsBuild { get; private set; }

    /// <summary>A member without the arguments of its type and its own.</summary>
    internal static MemberInfo DefinitionOf(MemberInfo member) => member.Module.ResolveMember(member.MetadataToken)!;

    // A literal may have half of a character, which UTF-8 would replace.
    internal static Digest DigestOf(StringBuilder text) => Digest.Of(MemoryMarshal.AsBytes(text.ToString().AsSpan()));

    // The campaign's types reach these only by their names, or as the members of an assembly.
    private static bool FindsCode(MemberInfo member) => (member.DeclaringType?.FullName, member.Name) switch
    {
        (_, "get_Name" or "op_Equality" or "op_Inequality") => false,
        ("System.Type", nameof(Type.GetTypeFromHandle) or "get_FullName") => false,
        ("System.AppContext" or "System.AppDomain", "get_BaseDirectory" or "get_CurrentDomain") => false,
        ("System.Activator", _) => member is not MethodInfo { IsGenericMethod: true },
        ("System.Delegate", var name) => name is nameof(Delegate.CreateDelegate) or "get_Method",
        ("System.Type" or "System.AppDomain" or "System.AppContext" or "System.ModuleHandle", _) => true,
        ("System.Diagnostics.StackTrace" or "System.Diagnostics.StackFrame", _) => true,
        ("System.ComponentModel.TypeDescriptor" or "System.Runtime.InteropServices.NativeLibrary", _) => true,
        _ => member.DeclaringType?.Namespace is "System.Reflection" or "System.Reflection.Emit" or "System.Resources"
            or "System.Runtime.Loader" or "System.Linq.Expressions" or "System.Xml.Serialization"
            or "Microsoft.CSharp.RuntimeBinder"
            || member.DeclaringType?.Module.Assembly.Location.Contains(
                "/Microsoft.AspNetCore.App/", StringComparison.Ordinal) == true,
    };

    // A library calls these without the campaign's code naming them: overrides, and what a serializer uses.
    private static bool IsImplicit(MemberInfo member, bool hasStaticOverrides) => member switch
    {
        FieldInfo field => !field.IsStatic || field.DeclaringType!.IsEnum,
        PropertyInfo property => !property.GetAccessors(nonPublic: true)[0].IsStatic,
        ConstructorInfo { IsStatic: true } => !member.DeclaringType!.Attributes.HasFlag(TypeAttributes.BeforeFieldInit),
        ConstructorInfo => true,
        MethodInfo { Name: not ['<', ..] } method => method.IsVirtual || (method.IsStatic && hasStaticOverrides)
            || method.CustomAttributes.Any(one => one.AttributeType.Namespace == "System.Runtime.Serialization"),
        _ => false,
    };

    private void Define(MemberInfo member)
    {
        Add(GeneratedNames.StableNameOf(member), member.Module.Assembly.GetName().Name);
        AddAttributes(member.CustomAttributes);
        switch (member)
        {
            case Type type:
                DefineType(type);
                break;
            case FieldInfo field:
                Add(field.Attributes, field.IsLiteral ? field.GetRawConstantValue() : null);
                ReferToEach([field.DeclaringType, field.FieldType]);
                ReferTo(field.IsStatic ? field.DeclaringType?.TypeInitializer : null);

                // The C# compiler names such data by its digest.
                IsOpaque |= field.Attributes.HasFlag(FieldAttributes.HasFieldRVA)
                    && field.DeclaringType?.Name.StartsWith("<PrivateImpl", StringComparison.Ordinal) != true;
                break;
            case MethodBase method:
                DefineMethod(method);
                break;
        }
    }

    private void DefineType(Type type)
    {
        Add(type.Attributes, type.StructLayoutAttribute?.Pack, type.StructLayoutAttribute?.Size);
        Add([.. type.GetGenericArguments().Select(parameter => (object)parameter.GenericParameterAttributes)]);
        ReferToEach([type.BaseType, .. type.GetInterfaces()]);
        bool hasStaticOverrides = type.GetInterfaces().SelectMany(one => one.GetMethods(Closures.OwnMembers))
            .Any(method => method is { IsStatic: true, IsVirtual: true });

        // A scope also has the variables of unrelated lambdas.
        foreach (MemberInfo member in GeneratedNames.IsScope(type) ? [] : type.GetMembers(Closures.OwnMembers)
            .Where(member => IsImplicit(member, hasStaticOverrides)).OrderBy(member => member.MetadataToken).ToArray())
        {
            if (member is PropertyInfo property)
            {
                AddAttributes(property.CustomAttributes);
                ReferToEach(property.GetAccessors(nonPublic: true));
            }
            else
            {
                ReferTo(member);
            }
        }
    }

    private void DefineMethod(MethodBase method)
    {
        Add(method.Attributes, method.MethodImplementationFlags);
        ReferToEach([method.DeclaringType, (method as MethodInfo)?.ReturnType]);
        foreach (ParameterInfo parameter in method.GetParameters())
        {
            Add(parameter.Name, parameter.IsOptional ? parameter.RawDefaultValue : null);
            ReferTo(parameter.ParameterType);
            AddAttributes(parameter.CustomAttributes);
        }

        UsesPackage |= method.Attributes.HasFlag(MethodAttributes.PinvokeImpl);
        IsOpaque |= method.CustomAttributes.Any(one => one.AttributeType == typeof(UnsafeAccessorAttribute));
        if (method.GetMethodBody() is { } body)
        {
            DefineBody(method, body);
        }
    }

    private void DefineBody(MethodBase method, MethodBody body)
    {
        Add(body.InitLocals);
        ReferToEach(body.LocalVariables.Select(local => local.LocalType));
        foreach (ExceptionHandlingClause clause in body.ExceptionHandlingClauses)
        {
            Add(clause.Flags, clause.TryOffset, clause.TryLength, clause.HandlerOffset, clause.HandlerLength);
            ReferTo(clause.Flags == ExceptionHandlingClauseOptions.Clause ? clause.CatchType : null);
        }

        foreach ((OpCode code, object operand) in MethodCode.InstructionsOf(method))
        {
            Add(code.Value, operand is byte[] bytes ? Convert.ToHexString(bytes) : operand as string);
            if (operand is not byte[])
            {
                ReferTo(operand as MemberInfo);
                Instructions.Add((code, operand));
            }
        }
    }

    // The compiler moves the annotations of nullability between a type and its members, by majority.
    private void AddAttributes(IEnumerable<CustomAttributeData> attributes)
    {
        foreach (CustomAttributeData attribute in attributes.Where(one => one.AttributeType.FullName
            is not ("System.Runtime.CompilerServices.NullableAttribute"
            or "System.Runtime.CompilerServices.NullableContextAttribute")))
        {
            ReferTo(attribute.AttributeType);
            Add([.. attribute.NamedArguments.Select(named => named.MemberName)]);
            AddArguments(attribute.ConstructorArguments.Concat(attribute.NamedArguments.Select(one => one.TypedValue)));
        }
    }

    private void AddArguments(IEnumerable<CustomAttributeTypedArgument> arguments)
    {
        foreach (CustomAttributeTypedArgument argument in arguments)
        {
            ReferToEach([argument.ArgumentType, argument.Value as Type]);
            Add(argument.Value is IConvertible ? argument.Value : null);
            AddArguments(argument.Value as IEnumerable<CustomAttributeTypedArgument> ?? []);
        }

        Add();
    }

    private void ReferToEach(IEnumerable<MemberInfo?> members)
    {
        foreach (MemberInfo? member in members)
        {
            ReferTo(member);
        }

        Add();
    }

    private void ReferTo(MemberInfo? member)
    {
        switch (member)
        {
            case null:
                Add("none");
                break;
            case Type { IsGenericParameter: true } parameter:
                Add(parameter.IsGenericMethodParameter, parameter.GenericParameterPosition);
                break;
            case Type { HasElementType: true } type:
                Add(type.IsByRef, type.IsSZArray, type.IsArray ? type.GetArrayRank() : 0);
                ReferTo(type.GetElementType());
                break;
            case Type { IsFunctionPointer: true } pointer:
                ReferToEach([pointer.GetFunctionPointerReturnType(), .. pointer.GetFunctionPointerParameterTypes()]);
                break;
            case Type { IsConstructedGenericType: true } type:
                ReferToEach([type.GetGenericTypeDefinition(), .. type.GenericTypeArguments]);
                break;
            case Type:
                ReferToDefinition(member);
                break;
            case { DeclaringType.IsArray: true }:
                Add(member.Name);
                ReferTo(member.DeclaringType);
                break;
            default:
                ReferToEach(
                    [member.DeclaringType, .. member is MethodInfo method ? method.GetGenericArguments() : []]);
                ReferToDefinition(DefinitionOf(member));
                break;
        }
    }

    private void ReferToDefinition(MemberInfo member)
    {
        if (_own.Contains(member.Module.Assembly))
        {
            Add(GeneratedNames.StableNameOf(member));
            Next.Add(member);
            return;
        }

        Add(member.ToString());
        UsesPackage |= !CodeBundle.IsInstalled(member.Module.Assembly);
        ReadsBuild |= member.Name == "get_BaseDirectory";
        IsOpaque |= member is not Type && FindsCode(member);
    }

    private void Add(params object?[] values)
    {
        foreach (string? text in values.Select(value => Convert.ToString(value, CultureInfo.InvariantCulture)))
        {
            _text.Append(CultureInfo.InvariantCulture, $"{text?.Length}:{text}");
        }

        _text.Append(';');
    }
}
