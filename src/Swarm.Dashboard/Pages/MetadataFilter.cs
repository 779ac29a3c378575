namespace Swarm.Dashboard.Pages;

/// <summary>The condition <c>KEY=VALUE</c> of a list, as the user typed it; empty if there is none.</summary>
public sealed record MetadataFilter(string Text)
{
    public static MetadataFilter None { get; } = new("");

    public bool IsSet => Text.Length > 0;

    /// <summary>The key, and the value as agents return it, without tokens; null unless the text is valid.</summary>
    public (string Key, string Value)? Condition { get; } =
        Text.Split('=', 2) is [string key, string value] && MetadataLimits.IsKey(key.Trim())
            ? (key.Trim(), ExportRedactor.MetadataValue(value)) : null;

    /// <summary>What is wrong with the text; null if nothing is.</summary>
    public string? Problem =>
        IsSet && Condition is null ? "Write the metadata as KEY=VALUE, as in tissue=liver." : null;
}
