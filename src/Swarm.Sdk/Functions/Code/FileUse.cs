using System.IO.Enumeration;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Finds where a call's code uses a path that does not come from a file that is sent.</summary>
internal sealed class FileUse
{
    private readonly CodeNode[] _methods;

    internal FileUse(CodeReach reach)
    {
        _methods = [.. reach.Reached.Select(one => one.Node).Where(node => node.Member is MethodBase)];
        StartsOthers = reach.UsesPackage || _methods.SelectMany(node => node.Instructions)
            .Any(one => (one.Operand as MemberInfo)?.DeclaringType == typeof(System.Diagnostics.Process));
        bool catches = Array.Exists(_methods, node => CatchesAbsence((MethodBase)node.Member!));
        foreach ((CodeNode node, string label) in reach.Reached)
        {
            bool asks = node.Instructions.Exists(one => one.Operand is MethodInfo { Name: "get_Exists" });
            List<string> texts = [];
            foreach ((int index, (_, object operand)) in node.Instructions.Index())
            {
                Kind kind = operand is MethodBase method ? KindOf(method) : Kind.None;
                Written.UnionWith(kind == Kind.Write ? texts : []);
                texts = kind != Kind.None ? [] : operand is string text ? [.. texts.TakeLast(3), text] : texts;
                string[] literals = kind >= Kind.Read ? LiteralsOf(node, index) : [];
                if (kind >= Kind.Read && (literals is [_, ..] || !IsSent(node, index, [])))
                {
                    ReadsByName = true;
                    Blind ??= (kind != Kind.Read || catches || asks) && MayFindFile(kind, literals)
                        ? $"{NameOf((MethodBase)operand)} in '{label}'" : null;
                }
            }
        }
    }

    private enum Kind
    {
        None,
        Source,
        Write,
        Append,
        Read,
        Test,
        List,
    }

    /// <summary>Whether it reads, tests or lists such a path.</summary>
    internal bool ReadsByName { get; }

    /// <summary>Whether it runs a package or a program, which may read any path that it is given.</summary>
    internal bool StartsOthers { get; }

    /// <summary>The first use that would go on without a file that it may find here; null for none.</summary>
    internal string? Blind { get; }

    /// <summary>The literals that may name files which it writes itself.</summary>
    internal HashSet<string> Written { get; } = [];

    private static string NameOf(MethodBase method) =>
        method.IsConstructor ? method.DeclaringType!.Name : $"{method.DeclaringType!.Name}.{method.Name}";

    private static Kind KindOf(MethodBase method) => (method.DeclaringType?.FullName, method.Name) switch
    {
        (_, "get_Path" or "op_Implicit") when method.Module == typeof(Campaign).Module => Kind.Source,
        ("System.IO.Path", nameof(Path.GetTempPath) or nameof(Path.GetTempFileName)) => Kind.Source,
        ("System.IO.Directory", nameof(Directory.CreateTempSubdirectory)) => Kind.Source,
        ("System.AppContext" or "System.AppDomain", "get_BaseDirectory") => Kind.Source,
        ("System.Reflection.Assembly", "get_Location") => Kind.Source,
        ("System.IO.FileSystemInfo" or "System.IO.FileInfo", "get_FullName" or "get_DirectoryName") => Kind.Source,
        ("System.IO.File" or "System.IO.Directory" or "System.IO.Path", nameof(File.Exists)) => Kind.Test,
        ("System.IO.Directory", ['E', 'n', 'u', 'm', ..] or "GetFiles" or "GetDirectories" or "GetFileSystemEntries") =>
            Kind.List,
        ("System.IO.DirectoryInfo", ".ctor") => Kind.List,
        ("System.IO.File", ['R', 'e', 'a', 'd', ..] or "OpenRead" or "OpenText" or "Open" or "Copy") => Kind.Read,
        ("System.IO.File", ['G', 'e', 't', ..]) => Kind.Test,
        ("System.IO.File", ['A', 'p', 'p', ..]) => Kind.Append,
        ("System.IO.File", _) or ("System.IO.StreamWriter", ".ctor") => Kind.Write,
        ("System.IO.FileInfo" or "System.IO.FileStream" or "System.IO.StreamReader", ".ctor")
            when method.GetParameters()[0].ParameterType == typeof(string) => Kind.Read,
        _ => Kind.None,
    };

    // The compiler's own handler around an asynchronous body passes the exception on.
    private static bool CatchesAbsence(MethodBase method) =>
        (method.GetMethodBody()?.ExceptionHandlingClauses ?? []).Count(clause =>
            clause.Flags == ExceptionHandlingClauseOptions.Filter
            || (clause.Flags == ExceptionHandlingClauseOptions.Clause
                && (clause.CatchType!.IsAssignableFrom(typeof(FileNotFoundException))
                    || clause.CatchType == typeof(DirectoryNotFoundException))))
        > (method.DeclaringType!.IsAssignableTo(typeof(IAsyncStateMachine)) ? 1 : 0);

    // The arguments of a call if they are all literals, which precede it directly; otherwise none.
    private static string[] LiteralsOf(CodeNode node, int index)
    {
        int count = ((MethodBase)node.Instructions[index].Operand).GetParameters()
            .Count(parameter => parameter.ParameterType == typeof(string));
        string[] texts = [.. node.Instructions.Take(index).TakeLast(count).Select(one => one.Operand).OfType<string>()];
        return texts.Length == count && node.Instructions[index].Code != System.Reflection.Emit.OpCodes.Ldftn
            ? texts : [];
    }

    private static bool MayFindFile(Kind kind, string[] literals) => literals switch
    {
        [] => true,
        [['/', ..] path, ..] when !Authoring.OutsidePaths.MayBeData(path) => false,
        [var folder, var pattern] when kind == Kind.List => Directory.Exists(folder)
            && Directory.EnumerateFileSystemEntries(folder, "*", new EnumerationOptions()).Any(entry =>
                Directory.Exists(entry) || FileSystemName.MatchesSimpleExpression(pattern, Path.GetFileName(entry))),
        _ => Path.Exists(literals[0]),
    };

    // It reads the code backwards, into the callers, until something gives a path or has consumed one.
    private bool IsSent(CodeNode node, int index, HashSet<CodeNode> seen)
    {
        Kind before = node.Instructions.Take(index).Select(one => one.Operand).OfType<MethodBase>().Select(KindOf)
            .LastOrDefault(kind => kind is not (Kind.None or Kind.List));
        if (before != Kind.None || !seen.Add(node))
        {
            return before is Kind.Source or Kind.None;
        }

        MemberInfo method = node.Member!;
        bool isMachine = method.DeclaringType!.IsAssignableTo(typeof(IAsyncStateMachine))
            || method.DeclaringType.Name.Contains(">d", StringComparison.Ordinal);
        (CodeNode Node, int Index)[] calls =
        [
            .. from caller in _methods
               from one in caller.Instructions.Index()
               where one.Item.Operand is MemberInfo { DeclaringType: { IsArray: false } type } used
                   && (isMachine ? type.HasSameMetadataDefinitionAs(method.DeclaringType)
                       && caller.Member!.DeclaringType != method.DeclaringType
                       : used.HasSameMetadataDefinitionAs(method))
               select (caller, one.Index),
        ];
        return calls.Length > 0 && Array.TrueForAll(calls, call => IsSent(call.Node, call.Index, seen));
    }
}
