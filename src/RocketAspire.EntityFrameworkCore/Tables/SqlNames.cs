using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>The quoted names of a table and its columns. They come from the model, because its conventions may change them.</summary>
internal sealed class SqlNames(DbContext db, Type row)
{
    private readonly ISqlGenerationHelper _sql = db.GetService<ISqlGenerationHelper>();
    private readonly IEntityType _rows = db.Model.FindEntityType(row)!;

    public string Table => _sql.DelimitIdentifier(_rows.GetTableName()!, _rows.GetSchema());

    public string Column(string property) => _sql.DelimitIdentifier(_rows.GetProperty(property).GetColumnName());
}
