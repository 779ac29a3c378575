using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Finds where methods are written, in the portable symbols inside or beside their assemblies.</summary>
internal static class SourceLines
{
    private static readonly ConditionalWeakTable<Assembly, MetadataReaderProvider?> s_symbols = [];

    /// <summary>The start of a method's body as <c>FILE:LINE</c>; empty if that is not known.</summary>
    internal static string PlaceOf(MethodInfo method)
    {
        // The statements of an async method or an iterator are in its state machine.
        MethodInfo body = method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType
            .GetMethod(nameof(IAsyncStateMachine.MoveNext), Closures.OwnMembers) ?? method;
        if (ReaderOf(body.Module.Assembly) is not { } symbols)
        {
            return "";
        }

        return symbols.GetMethodDebugInformation(MetadataTokens.MethodDefinitionHandle(body.MetadataToken))
            .GetSequencePoints().Where(point => !point.IsHidden).Select(point => symbols.PlaceOf(point))
            .FirstOrDefault("");
    }

    /// <summary>The symbols of an assembly of the user; null if it has none.</summary>
    internal static MetadataReader? ReaderOf(Assembly assembly) =>
        s_symbols.GetValue(assembly, SymbolsOf)?.GetMetadataReader();

    internal static string PlaceOf(this MetadataReader symbols, SequencePoint point) =>
        $"{Path.GetFileName(symbols.GetString(symbols.GetDocument(point.Document).Name))}:{point.StartLine}";

    private static MetadataReaderProvider? SymbolsOf(Assembly assembly)
    {
        if (CodeBundle.IsInstalled(assembly))
        {
            return null;
        }

        using PEReader image = new(new MemoryStream(CodeBundle.ImageOf(assembly)));
        try
        {
            return image.TryOpenAssociatedPortablePdb(
                assembly.Location is [_, ..] path ? path : "/program.dll",
                file => assembly.Location != "" && File.Exists(file) ? new MemoryStream(File.ReadAllBytes(file)) : null,
                out MetadataReaderProvider? symbols,
                out _) ? symbols : null;
        }
        catch (Exception unreadable) when (unreadable is BadImageFormatException or IOException)
        {
            // A package may have symbols in the format of Windows.
            return null;
        }
    }
}
